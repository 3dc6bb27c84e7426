import { UNKNOWN } from "../format.js";
import { html, uPlot, useEffect, useLayoutEffect, useRef, useState } from "../libraries.js";
import { Panel } from "./basics.js";
import { themeEvents } from "./theme.js";

const HEIGHT = 190;

/**
 * @typedef {{label: string, tone: string, values: (number | null)[]}} Series `tone` names a color variable of base.css.
 */
/** @typedef {(value: number) => string} Format */

/**
 * A line chart over time. Its legend shows the latest values, or those under the pointer.
 * @param {{title: string, seconds: number[], series: Series[], format: Format}} props
 */
export function Chart({ title, seconds, series, format }) {
  const container = useRef(/** @type {HTMLDivElement | null} */ (null));
  const plot = useRef(/** @type {import("uplot") | undefined} */ (undefined));
  const [pointed, setPointed] = useState(/** @type {number | undefined} */ (undefined));

  useLayoutEffect(() => {
    const element = /** @type {HTMLDivElement} */ (container.current);
    const created = new uPlot(options(element, series, format, setPointed), [[], ...series.map(() => [])], element);
    const resizes = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT }));
    const repaint = () => created.redraw(false);
    resizes.observe(element);
    themeEvents.addEventListener("change", repaint);
    plot.current = created;
    return () => {
      resizes.disconnect();
      themeEvents.removeEventListener("change", repaint);
      created.destroy();
    };
  }, []);
  useEffect(() => plot.current?.setData([seconds, ...series.map(({ values }) => values)]), [seconds]);

  const legend = series.map(({ label, tone, values }) => {
    const value = values[pointed ?? values.length - 1];
    return html`<li class=${tone}>${label} <strong>${value == null ? UNKNOWN : format(value)}</strong></li>`;
  });
  return html`
    <${Panel} title=${title} actions=${html`<ul class="legend">${legend}</ul>`}>
      <div class="chart" ref=${container} role="img" aria-label="${title}, over time"></div>
    <//>
  `;
}

/**
 * @param {HTMLElement} element
 * @param {Series[]} series
 * @param {Format} format
 * @param {(index: number | undefined) => void} onPoint
 * @returns {import("uplot").Options}
 */
function options(element, series, format, onPoint) {
  /** @param {string} name @param {string} [opacity] two hexadecimal digits */
  const color = (name, opacity = "") => () => getComputedStyle(element).getPropertyValue(`--${name}`) + opacity;
  const axis = { stroke: color("muted"), font: `11px ${getComputedStyle(element).fontFamily}`, ticks: { show: false } };
  /** @param {number} second @param {number} _index @param {number[]} ticks */
  const time = (second, _index, ticks) => new Date(second * 1000).toLocaleTimeString("en-GB").slice(0, ticks.some((tick) => tick % 60) ? 8 : 5);
  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [10, 18, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
    hooks: { setCursor: [(plot) => onPoint(plot.cursor.idx ?? undefined)] },
    scales: { y: { range: (_plot, _min, max) => [0, max ? max * 1.1 : 1] } },
    axes: [
      { ...axis, size: 28, space: 80, grid: { show: false }, values: (_plot, ticks) => ticks.map(time) },
      { ...axis, size: 58, space: 36, grid: { stroke: color("line"), width: 1 }, values: (_plot, ticks) => ticks.map(format) },
    ],
    series: [
      {},
      ...series.map(({ tone }) => ({
        stroke: color(tone),
        fill: color(tone, "14"),
        width: 1.5,
        points: { show: false, size: 4, fill: color(tone), filter: isolatedPoints },
      })),
    ],
  };
}

/** A value between two gaps has no line, so it gets a dot. @param {import("uplot")} plot @param {number} seriesIndex */
function isolatedPoints(plot, seriesIndex) {
  const values = Array.from(plot.data[seriesIndex] ?? []);
  return [...values.keys()].filter((index) => values[index] != null && values[index - 1] == null && values[index + 1] == null);
}
