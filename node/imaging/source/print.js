// @ts-check
// Runs in a web page before it is printed, as its only script. Paper is narrower than a screen and
// cannot scroll, so this opens the boxes that would cut off text, and fits the page's width.
addEventListener("load", () => {
	// A4 less its margins, in CSS pixels, and the factor by which Chromium itself reduces a wide page.
	const portrait = 718, landscape = 1047, reduction = 1.45;
	/** @param {Element} e @param {Record<string, string>} styles */
	const force = (e, styles) => Object.entries(styles).forEach(([name, value]) => /** @type {HTMLElement} */ (e).style?.setProperty(name, value, "important"));

	// Select the rules for a desktop: those for a tablet, which is as wide as paper, often hide columns.
	const tablet = 1024;
	/** @param {CSSRule | CSSStyleSheet} rule */
	const lowerBreakpoints = rule => {
		if (rule instanceof CSSMediaRule) {
			rule.media.mediaText = rule.media.mediaText.replace(/(width[\s:<>=]+)([\d.]+)(px|r?em)/g,
				(query, feature, size, unit) => size * (unit === "px" ? 1 : 16) <= tablet ? `${feature}1px` : query);
		}
		if (rule instanceof CSSGroupingRule || rule instanceof CSSStyleSheet) [...rule.cssRules].forEach(lowerBreakpoints);
	};
	[...document.styleSheets].filter(sheet => !sheet.href).forEach(lowerBreakpoints);

	// Find the boxes that clip more here than on a screen. Opening one that clips there, too, would reveal
	// text, so the page then keeps the screen's width.
	/** @param {Element} e */
	const excess = e => e.scrollWidth - e.clientWidth + e.scrollHeight - e.clientHeight;
	const clipping = [...document.querySelectorAll("body, body *")].filter(e =>
		/hidden|clip/.test(getComputedStyle(e).overflow) && e.clientHeight > 1 && e.clientWidth > 1 && excess(e) > 2 && e.textContent?.trim());
	const onPaper = clipping.map(excess);
	const screenWidth = document.documentElement.appendChild(document.createElement("style"));
	screenWidth.textContent = `html { min-width: ${landscape * reduction}px !important }`;
	const squeezed = clipping.filter((e, i) => excess(e) < onPaper[i] - 2);
	if (squeezed.every(e => excess(e) <= 2)) {
		screenWidth.remove();
		for (const e of squeezed) force(e, { overflow: "auto", "text-wrap-mode": "wrap", "-webkit-line-clamp": "none" });
	}

	const scrolling = [...document.querySelectorAll("*")].filter(e => {
		const { overflowX, overflowY } = getComputedStyle(e);
		return e !== document.documentElement && e.clientHeight > 1 && e.clientWidth > 1 &&
			(/auto|scroll/.test(overflowY) && e.scrollHeight > e.clientHeight + 1 || /auto|scroll/.test(overflowX) && e.scrollWidth > e.clientWidth + 1);
	});
	for (const box of scrolling) {
		const grows = box.scrollHeight > box.clientHeight + 1;
		if (box instanceof HTMLTextAreaElement) force(box, { "min-height": `${box.scrollHeight + 4}px` });
		for (let e = box instanceof HTMLTextAreaElement ? box.parentElement : box; e; e = e.parentElement) {
			if (e.clientHeight <= 1) break; // collapsed by its author
			force(e, grows ? { overflow: "visible", height: "auto", "max-height": "none" } : { overflow: "visible" });
		}
	}
	for (const e of document.querySelectorAll("input")) {
		if (e.clientWidth > 1 && e.scrollWidth > e.clientWidth) force(e, { "min-width": `${e.scrollWidth + 8}px` });
	}
	const width = document.documentElement.scrollWidth;
	if (width > portrait * reduction) {
		const page = document.createElement("style");
		page.textContent = "@page { size: A4 landscape }";
		document.documentElement.append(page);
		force(document.documentElement, { zoom: String(Math.min(1, landscape * reduction / width)) });
	}
});
