// Headless Chromium that can reach only loopback.
import assert from "node:assert/strict";
import { chromium } from "playwright-core";
import { TIMEOUT_MILLIS } from "./cluster.js";

export const launchBrowser = () =>
  chromium.launch({
    executablePath: process.env.CHROMIUM,
    args: ["--disable-gpu", "--disable-quic", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
  });

/**
 * Opens a tab with its own storage. `page.problems` collects exceptions, violations of the content security policy, and
 * logged errors.
 */
export async function newPage(browser, options) {
  // Each test cluster has its own CA, which the browser does not know.
  const page = await browser.newPage({ ignoreHTTPSErrors: true, viewport: { width: 1360, height: 860 }, ...options });
  page.setDefaultTimeout(TIMEOUT_MILLIS / 2);
  page.problems = [];
  page.on("pageerror", (error) => page.problems.push(error.stack));
  page.on("dialog", (dialog) => {
    page.problems.push(`a script has opened a dialog: ${dialog.message()}`);
    return dialog.dismiss();
  });
  page.on("console", (message) => {
    if (["error", "warning"].includes(message.type())) page.problems.push(`${message.text()} (${message.location().url})`);
  });
  await page.addInitScript(() => addEventListener("securitypolicyviolation", (event) => console.error(`CSP: ${event.violatedDirective}`)));
  return page;
}

/**
 * Runs `use` with a tab at the address, and then fails if the page has had any problem. Chromium logs each failed
 * request as an error, so `failedRequests` matches those that the test provokes.
 */
export async function withPage(browser, url, use, failedRequests) {
  const page = await newPage(browser);
  try {
    await page.goto(url);
    await use(page).catch(async (error) => {
      throw new Error(`${error.message}\n${page.problems.join("\n")}\nThe page shows:\n${await page.innerText("body")}`, { cause: error });
    });
    assert.deepEqual(page.problems.filter((problem) => !(problem.startsWith("Failed to load resource") && failedRequests?.test(problem))), []);
  } finally {
    await page.close();
  }
}

export const click = (scope, name) => scope.getByRole("button", { name, exact: true }).click();

export const openView = (page, name) => page.getByRole("navigation").getByRole("link", { name }).click();

/** Waits until the text is visible. */
export const sees = (scope, text) => scope.getByText(text).first().waitFor();

export async function signIn(page, token) {
  await page.getByLabel("Token").fill(token);
  await click(page, "Sign in");
}
