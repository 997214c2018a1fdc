"""What all plots of tools/docs/plot.py are drawn with: an area with axes, bars, points and panels, as SVG."""

import html
import math

WIDTH, HEIGHT = 720, 420
LEFT, RIGHT, TOP, BOTTOM = 84, 24, 84, 74
COLORS = ("#1f5fa8", "#c8571b", "#5b8c2a", "#8a5aa5", "#7a7a7a")
FONT = 'font-family="DejaVu Sans, Helvetica, Arial, sans-serif"'


def text_of(value):
    if value >= 1000:
        return f"{value:,.0f}"
    return f"{value:.0f}" if value >= 100 or value == int(value) else f"{value:.1f}" if value >= 10 else f"{value:.2f}"


def axis_text(value):
    return f"{value:,.10f}".rstrip("0").rstrip(".")


class Plot:
    """A plot area with a title, an axis of values and a legend; what is drawn is added to `parts`."""

    def __init__(self, title, subtitle, unit, width=WIDTH, height=HEIGHT):
        self.parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" {FONT}>',
                      f'<rect width="{width}" height="{height}" fill="white"/>']
        self.text(LEFT, 26, title, 17, weight="bold")
        self.text(LEFT, 45, subtitle, 12, color="#555")
        self.unit = unit
        self.to_y = None

    def text(self, x, y, words, size=12, anchor="start", color="#222", weight="normal"):
        self.parts.append(f'<text x="{x:.1f}" y="{y:.1f}" font-size="{size}" text-anchor="{anchor}" fill="{color}" font-weight="{weight}">'
                          f"{html.escape(words)}</text>")

    def line(self, x1, y1, x2, y2, color="#ddd", width=1.0, dash=""):
        self.parts.append(f'<line x1="{x1:.1f}" y1="{y1:.1f}" x2="{x2:.1f}" y2="{y2:.1f}" stroke="{color}" stroke-width="{width}"'
                          + (f' stroke-dasharray="{dash}"' if dash else "") + "/>")

    def linear(self, most):
        """An axis from zero."""
        step = 10 ** math.floor(math.log10(most))
        step *= 0.2 if most / step < 2 else 0.5 if most / step < 5 else 1
        top = math.ceil(most / step * 1.08) * step
        self.to_y = lambda value: HEIGHT - BOTTOM - (HEIGHT - TOP - BOTTOM) * value / top
        self.grid([step * i for i in range(int(top / step + 0.5) + 1)])

    def logarithmic(self, least, most):
        low, high = math.floor(math.log10(least)), math.ceil(math.log10(most * 1.05))
        self.to_y = lambda value: HEIGHT - BOTTOM - (HEIGHT - TOP - BOTTOM) * (math.log10(value) - low) / (high - low)
        self.unit += ", logarithmic"
        self.grid([10.0 ** i for i in range(low, high + 1)])

    def grid(self, values):
        for value in values:
            self.line(LEFT, self.to_y(value), WIDTH - RIGHT, self.to_y(value))
            self.text(LEFT - 7, self.to_y(value) + 4, axis_text(round(value, 6)), 12, "end")
        middle = (TOP + HEIGHT - BOTTOM) / 2
        self.parts.append(f'<text transform="translate(18 {middle:.0f}) rotate(-90)" font-size="12" text-anchor="middle" fill="#222">{html.escape(self.unit)}</text>')

    def legend(self, names):
        x = LEFT
        for name, color in names:
            self.parts.append(f'<rect x="{x:.1f}" y="57" width="12" height="12" fill="{color}"/>')
            self.text(x + 17, 67, name)
            x += 34 + 7.0 * len(name)

    def mark(self, value, words):
        """A bar to be kept, as a dashed line."""
        self.line(LEFT, self.to_y(value), WIDTH - RIGHT, self.to_y(value), "#b00020", 1.3, "6 4")
        self.text(WIDTH - RIGHT, self.to_y(value) - 5, words, 11, "end", "#b00020")

    def svg(self):
        self.line(LEFT, HEIGHT - BOTTOM, WIDTH - RIGHT, HEIGHT - BOTTOM, "#222")
        return "\n".join([*self.parts, "</svg>", ""])


def draw_bars(plot, groups, names, below=""):
    """`groups`: (label, a value or None for each name)."""
    room = (WIDTH - LEFT - RIGHT) / len(groups)
    width = min(64, room * 0.8 / len(names))
    for i, (label, values) in enumerate(groups):
        start = LEFT + room * (i + 0.5) - width * len(names) / 2
        for n, value in enumerate(values):
            if value is None:
                continue
            x, y = start + width * n, plot.to_y(value)
            plot.parts.append(f'<rect x="{x + 2:.1f}" y="{y:.1f}" width="{width - 4:.1f}" height="{HEIGHT - BOTTOM - y:.1f}" fill="{COLORS[n]}"/>')
            plot.text(x + width / 2, y - 5, text_of(value), 11, "middle")
        plot.text(LEFT + room * (i + 0.5), HEIGHT - BOTTOM + 19, label, 12, "middle")
    plot.text((LEFT + WIDTH - RIGHT) / 2, HEIGHT - BOTTOM + 42, below, 12, "middle")
    if len(names) > 1:
        plot.legend(list(zip(names, COLORS)))


def draw_points(plot, labels, series, below, joined=True):
    """`series`: (name, a value or None for each label). Points are joined by lines, or have their values beside them."""
    room = (WIDTH - LEFT - RIGHT) / len(labels)
    for n, (_, values) in enumerate(series):
        places = [(LEFT + room * (i + 0.5), plot.to_y(value)) for i, value in enumerate(values) if value]
        if joined:
            plot.parts.append('<polyline fill="none" stroke-width="2" stroke="' + COLORS[n] + '" points="'
                              + " ".join(f"{x:.1f},{y:.1f}" for x, y in places) + '"/>')
        else:
            for (x, y), value in zip(places, [value for value in values if value]):
                plot.text(x + 9, y + 4, text_of(value), 11)
        for x, y in places:
            plot.parts.append(f'<circle cx="{x:.1f}" cy="{y:.1f}" r="4" fill="{COLORS[n]}"/>')
    for i, label in enumerate(labels):
        plot.text(LEFT + room * (i + 0.5), HEIGHT - BOTTOM + 19, label, 12, "middle")
    plot.text((LEFT + WIDTH - RIGHT) / 2, HEIGHT - BOTTOM + 42, below, 12, "middle")
    plot.legend([(name, COLORS[n]) for n, (name, _) in enumerate(series)])
