// A plot of one day in steps. Its labels are HTML, so they keep their size at any width.
import { useState } from "preact/hooks";
import { formatClock } from "../core/format";

interface Series {
  name: string;
  /** One for each time; undefined where nothing was measured. */
  values: (number | undefined)[];
}

interface PlotProps {
  title: string;
  /** The figure that sums the plot up. */
  summary: string;
  times: string[];
  series: Series[];
  format: (value: number) => string;
  /** The values at which the scale may end, ascending. Beyond them it ends at a round number. */
  scales?: number[];
}

function roundUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return ([1, 2, 4, 6, 8].find((digit) => digit * power >= value) ?? 10) * power;
}

/** Runs of values become steps. With `isArea` each run is closed along the baseline. */
function stepsOf(values: Series["values"], top: number, isArea: boolean): string {
  return values
    .map((value, x) => {
      if (value === undefined) return "";
      const y = 100 - (100 * value) / top;
      const start = values[x - 1] !== undefined ? "" : `M${x} ${isArea ? 100 : y}`;
      return `${start}V${y}H${x + 1}${isArea && values[x + 1] === undefined ? "V100Z" : ""}`;
    })
    .join("");
}

export function Plot({ title, summary, times, series, format, scales = [4] }: PlotProps) {
  const [pointed, setPointed] = useState<number>();
  const greatest = Math.max(...series.flatMap((one) => one.values.map((value) => value ?? 0)));
  const top = scales.find((scale) => scale >= greatest) ?? roundUp(greatest);
  const point = (event: PointerEvent & { currentTarget: Element }) => {
    const box = event.currentTarget.getBoundingClientRect();
    setPointed(
      Math.min(Math.max(Math.floor(((event.clientX - box.left) / box.width) * times.length), 0), times.length - 1),
    );
  };
  const valueAt = (one: Series, x: number) => (one.values[x] === undefined ? "–" : format(one.values[x]));
  const ticks = times.flatMap((time, x) => {
    const date = new Date(time);
    return date.getHours() % 6 === 0 && date.getMinutes() === 0 && x > 3 && x < times.length - 4 ? [{ time, x }] : [];
  });
  return (
    <section class="card plot">
      <h2>{title}</h2>
      <p class="plot-summary">
        {pointed === undefined
          ? summary
          : `${formatClock(times[pointed] ?? "")}  ${series.map((one) => valueAt(one, pointed)).join(" / ")}`}
      </p>
      <div class="plot-body muted small">
        <div class="plot-scale" aria-hidden="true">
          {[top, top / 2, 0].map((value) => (
            <span key={value}>{format(value)}</span>
          ))}
        </div>
        <svg
          viewBox={`0 0 ${times.length} 100`}
          preserveAspectRatio="none"
          role="img"
          aria-label={`${title}: ${summary}`}
          onPointerMove={point}
          onPointerLeave={() => setPointed(undefined)}
        >
          <path class="grid" d={[0, 50, 100].map((y) => `M0 ${y}H${times.length}`).join("")} />
          {series.map((one, index) => (
            <g key={one.name} class={`series-${index}`}>
              <path class="area" d={stepsOf(one.values, top, true)} />
              <path class="line" d={stepsOf(one.values, top, false)} />
            </g>
          ))}
          {pointed !== undefined && <path class="grid" d={`M${pointed + 0.5} 0V100`} />}
        </svg>
        <div class="plot-times" aria-hidden="true">
          {ticks.map(({ time, x }) => (
            <span key={time} style={{ left: `${(100 * x) / times.length}%` }}>
              {formatClock(time)}
            </span>
          ))}
        </div>
      </div>
      {series.length > 1 && (
        <p class="legend small">
          {series.map((one, index) => (
            <span key={one.name} class={`series-${index}`}>
              {one.name}
            </span>
          ))}
        </p>
      )}
    </section>
  );
}
