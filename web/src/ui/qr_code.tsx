import { useLoading } from "../core/loading";
import { Loaded } from "./states";

/** The library is fetched only when a code is shown. */
export function QrCode({ text, label }: { text: string; label: string }) {
  const code = useLoading(text, async () => (await import("uqr")).encode(text, { border: 4, ecc: "M" }));
  return (
    <Loaded from={code}>
      {({ data, size }) => (
        <svg class="qr-code" viewBox={`0 0 ${size} ${size}`} role="img" aria-label={label}>
          <path d={data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ""))).join("")} />
        </svg>
      )}
    </Loaded>
  );
}
