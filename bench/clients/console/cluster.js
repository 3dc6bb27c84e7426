// A cluster of node processes on loopback, with its data in a temporary directory.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

export const TIMEOUT_MILLIS = 60_000;
export const REGIONS = ["us-east", "us-west", "eu-west"];

const JAVA = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, "bin/java") : "java";
const QUICK_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g"];
const inRepository = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const jarArguments = (path) => [...QUICK_JVM, "-jar", inRepository(path)];

/**
 * Repeats `attempt` until it returns something truthy, and returns that. Its last error becomes the cause of a timeout.
 */
export async function until(what, attempt) {
  const deadline = Date.now() + TIMEOUT_MILLIS;
  for (let failure; ; await pause(50)) {
    try {
      const result = await attempt();
      if (result) return result;
    } catch (error) {
      failure = error;
    }
    if (Date.now() > deadline) throw new Error(`timed out waiting for ${what}`, { cause: failure });
  }
}

/** These ports are below the ephemeral range, so no outgoing connection takes one before its node listens. */
let nextPort = Math.floor(Math.random() * 1000);
export async function freePort() {
  return until("a free port", async () => {
    const server = createServer().listen(22_000 + (nextPort++ % 1000), "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address();
    await once(server.close(), "close");
    return port;
  });
}

export class Cluster {
  directory = mkdtempSync(join(tmpdir(), "tenure-console-"));
  nodes = [];
  children = [];

  /**
   * `dial(from, to, port)` returns the port at which one node reaches the peer port of another.
   * The timing of the profile geo is slow enough that a busy machine causes no elections.
   */
  async start({ size = 3, isSecured = false, dial = (_from, _to, port) => port } = {}) {
    this.isSecured = isSecured;
    const stopAtExit = () => this.children.forEach((child) => child.kill("SIGKILL"));
    process.once("exit", stopAtExit).once("SIGTERM", () => process.exit(2)).once("SIGINT", () => process.exit(2));
    for (let id = 0; id < size; id++) this.nodes.push({ id, peer: await freePort(), client: await freePort(), http: await freePort(), etcd: await freePort() });
    if (isSecured) await this.java("node/target/node.jar", "certs", "--out", "certs", "--realm", "shop", "--nodes", "127.0.0.1");
    for (const node of this.nodes) {
      const members = [];
      for (const { id, peer, client } of this.nodes) {
        members.push([id, id === node.id ? peer : await dial(node.id, id, peer), client, REGIONS[id]].join(":"));
      }
      const lines = ["clusterId: shop", `http: {port: ${node.http}}`, `etcd: {port: ${node.etcd}}`, "profile: geo"];
      if (isSecured) lines.push("security: {ca: certs/ca.pem, certificate: certs/127.0.0.1.pem, key: certs/127.0.0.1.key}");
      node.starter = [inRepository("bench/start-node.sh"), this.directory, node.id, members.join(" "), lines.join("\n")];
    }
    await this.launch(...this.nodes.keys());
  }

  /** Starts nodes, and waits until they serve. */
  async launch(...ids) {
    const server = [JAVA, ...jarArguments("node/target/node.jar")];
    for (const id of ids) this.nodes[id].process = this.#spawn(`node${id}.log`, ...this.nodes[id].starter, ...server);
    for (const id of ids) {
      await until(`node ${id} to be ready`, () => this.call(id, "GET", "/cluster").then(({ leader }) => leader !== null)).catch((error) => {
        throw new Error(`${error.message}:\n${readFileSync(join(this.directory, `node${id}.log`), "utf8").slice(-2000)}`, { cause: error });
      });
    }
  }

  /** Starts a jar, which runs until the cluster stops. */
  runInBackground(logName, path, ...words) {
    return this.#spawn(logName, JAVA, ...jarArguments(path), ...words);
  }

  #spawn(logName, program, ...words) {
    const log = openSync(join(this.directory, logName), "a");
    const child = spawn(program, words, { cwd: this.directory, stdio: ["ignore", log, log] });
    closeSync(log);
    this.children.push(child);
    return child;
  }

  /** Ends a node as kill -9 does. */
  async kill(id) {
    const child = this.nodes[id].process;
    this.nodes[id].process = undefined;
    await end(child);
  }

  async stop() {
    await Promise.all(this.children.map(end));
    rmSync(this.directory, { recursive: true, force: true });
  }

  url(id) {
    return `${this.isSecured ? "https" : "http"}://127.0.0.1:${this.nodes[id].http}`;
  }

  get addresses() {
    return this.nodes.map(({ client }) => `127.0.0.1:${client}`).join(",");
  }

  /** Waits until all running nodes have the same leader, and returns its ID. */
  async leader() {
    const running = this.nodes.filter((node) => node.process);
    const [leader] = await until("a leader", async () => {
      const named = new Set(await Promise.all(running.map(async ({ id }) => (await this.call(id, "GET", "/status")).leader)));
      return named.size === 1 && running.some(({ id }) => named.has(id)) && named;
    });
    return leader;
  }

  /** Calls the HTTP API as root, and returns the body. Any status but 200 is an error. */
  async call(id, method, path, body) {
    const pem = (name) => readFileSync(join(this.directory, "certs", name));
    const tls = this.isSecured && { ca: pem("ca.pem"), cert: pem("root.pem"), key: pem("root.key") };
    const request = (tls ? https : http).request(this.url(id) + path, { method, headers: { "Content-Type": "application/json" }, ...tls });
    const [response] = await once(request.end(body && JSON.stringify(body)), "response");
    const result = await json(response);
    if (response.statusCode !== 200) throw new Error(`${method} ${path}: ${response.statusCode} ${result.error}`);
    return result;
  }

  /** Calls the JSON API of the etcd port of an open cluster, and returns the body. */
  async etcd(path, body) {
    const response = await fetch(`http://127.0.0.1:${this.nodes[0].etcd}/v3/${path}`, { method: "POST", body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
    return response.json();
  }

  /** Runs steps as one transaction, through any running node. */
  async transact(...steps) {
    return this.call(this.nodes.find((node) => node.process).id, "POST", "/txn", { steps });
  }

  /** Keys and values are strings or buffers. */
  set(key, value, more) {
    return this.transact({ op: "set", keyBase64: base64(key), valueBase64: base64(value), ...more });
  }

  /** Returns the key's value as a buffer, with its revision and TTL. An absent key has no value. */
  async get(key) {
    const [{ value, valueBase64, revision, ttlMillis }] = (await this.transact({ op: "get", keyBase64: base64(key) })).results;
    return { value: revision === 0 ? undefined : valueBase64 ? Buffer.from(valueBase64, "base64") : Buffer.from(value), revision, ttlMillis };
  }

  /** Runs kv as root, and returns what it prints. */
  kv(...words) {
    return this.java("client/target/kv.jar", "--cluster", this.addresses, ...words);
  }

  /** Creates a user, and returns its token. */
  async addUser(name, ...rights) {
    await this.kv("--timeout", `${TIMEOUT_MILLIS}ms`, "user", "add", name, ...rights, "--token-out", `${name}.token`);
    return readFileSync(join(this.directory, `${name}.token`), "utf8").trim();
  }

  async java(path, ...words) {
    const credentials = this.isSecured && { TENURE_CA: "certs/ca.pem", TENURE_CERT: "certs/root.pem", TENURE_KEY: "certs/root.key" };
    const options = { cwd: this.directory, env: { ...process.env, ...credentials } };
    return (await promisify(execFile)(JAVA, [...jarArguments(path), ...words], options)).stdout;
  }
}

const end = (child) => child.kill("SIGKILL") && once(child, "exit");

const base64 = (bytes) => Buffer.from(bytes).toString("base64");
