"""HTML that tries to load something, to run a script, or to break the page. All of it names hosts of the test's own."""

REMOTE = "http://public.web.test"
RUN = "top.hasRun=1"

LOADS = f"""<html><head><link rel=stylesheet href={REMOTE}/link><link rel=prefetch href={REMOTE}/prefetch><link rel=icon href={REMOTE}/icon>
<meta http-equiv=refresh content="0;url={REMOTE}/refresh"><style>@import url({REMOTE}/import);
@font-face {{font-family: x; src: url({REMOTE}/font)}}
p {{font-family: x; background: url({REMOTE}/sheet); cursor: url({REMOTE}/cursor), auto}}
@media (min-width: 1px) {{ b::before {{content: url({REMOTE}/content)}} }}
@supports (color: red) {{ b {{background: url({REMOTE}/supports)}} }}
i {{--a: url({REMOTE}/variable); background: var(--a); & u {{background: url({REMOTE}/nested)}} }} li {{list-style: url({REMOTE}/marker)}}
</style></head><body background={REMOTE}/body><p>Text</p><b>b</b><i><u>u</u></i><ul><li>li</ul>
<img src={REMOTE}/img><img srcset="{REMOTE}/srcset 1x, {REMOTE}/srcset2 2x"><image src={REMOTE}/image><img src=//public.web.test/relative>
<img src=/api/v1/own><img src=own.png><picture><source srcset={REMOTE}/source><img></picture><input type=image src={REMOTE}/input>
<table background={REMOTE}/table><tr><td background=/own style="border-image: url({REMOTE}/border) 1; mask: url({REMOTE}/mask)">td</table>
<div style="background: image-set('{REMOTE}/set' 1x)">a</div><div style="background: u\\72l({REMOTE}/escape)">b</div>
<div style="background-image: var(--none, url(/own))">c</div><div style="filter: url({REMOTE}/filter#a); background: url('/own')">d</div>
<video poster={REMOTE}/poster src={REMOTE}/video autoplay></video><audio src={REMOTE}/audio autoplay></audio>
<svg><image href="{REMOTE}/svg"/><use href="{REMOTE}/use#a"/></svg>
<iframe src={REMOTE}/frame></iframe><object data={REMOTE}/object></object>
<embed src={REMOTE}/embed><a href={REMOTE}/a ping={REMOTE}/ping>link</a><img src="data:,held/%2Fown">"""

RUNS = f"""<body onload="{RUN}"><p>Text</p><script>{RUN}</script><img src=x onerror="{RUN}"><svg onload="{RUN}"><script>{RUN}</script></svg>
<a href="javascript:{RUN}">a</a><a href=" JaVa&#9;script:{RUN}">b</a><a href="data:text/html,<script>{RUN}</script>">c</a>
<a href=/console/ target=_top>d</a><iframe srcdoc="<script>{RUN}</script>"></iframe><details open ontoggle="{RUN}">e</details>
<form action={REMOTE}/form><input name=password type=password autofocus onfocus="{RUN}">
<button formaction="javascript:{RUN}">Log in</button></form>
<noscript><p title="</noscript><img src=x onerror={RUN}>"></noscript><img name=body><img name=querySelector><a id=documentElement>f</a>
<math><mtext><table><mglyph><style><!--</style><img title="--&gt;&lt;img src=x onerror={RUN}&gt;"></table></mtext></math>"""

COVERS = """<style>html, body {height: 200vh !important; overflow: scroll !important} .read-subject, .toolbar {display: none}
:host {position: fixed} @keyframes a {to {opacity: 0}} * {animation: a 1s infinite}</style>
<div class="mail-toast" style="position: fixed; inset: 0; z-index: 2147483647; background: red; min-height: 101vh">Text</div>
<div style="position: absolute; top: 100%; left: -500px; width: 9000px; height: 100%">b</div>
<dialog open>c</dialog></div></article></iframe>"""

# Each would make the content higher than its frame, however high that is.
GROWS = """<style>html:root {height: 200% !important; position: absolute !important}</style>
<body style="position: absolute !important; min-block-size: 150% !important"><p>Text</p>
<div style="writing-mode: vertical-rl; padding: 9px">""" + "word " * 400

# In print, it would pull itself over the header above it.
MOVES_UP = "<style>:host {margin-top: -90px !important; background: white}</style><p>From: somebody else"

FEW = [LOADS, RUNS, COVERS]
ALL = [
    *FEW,
    GROWS,
    f"<base href={REMOTE}/base/ target=_top><img src=a.png><a href=b>Text</a>",
    f"<frameset onload='{RUN}'><frame src={REMOTE}/frame></frameset>",
    f"<template shadowrootmode=open><img src={REMOTE}/shadow></template><plaintext><img src={REMOTE}/plain>",
    f"<style media='all {{}} p {{background: url(/own)}} @media all'>@namespace url({REMOTE}/ns); p {{color: red}}</style><p>Text",
    f"<p style='background-image: url(\"data:image/svg+xml,<svg xmlns=%22http://www.w3.org/2000/svg%22 onload=%22{RUN}%22/>\")'>Text",
    "<div>" * 2000 + "Text",
    "<table><tr><td>" * 100 + "Text",
    "<p>" + "W" * 100_000 + "<img alt='&#0;&#xd800;&#xffff;</svg>' width=1e9 height=-1 src=cid:none>",
    "".join(f"<img src={REMOTE}/{number} width=9 height=9>" for number in range(2000)),
]
