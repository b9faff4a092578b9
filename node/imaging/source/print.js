// @ts-check
// Runs in a web page before it is printed. Paper is narrower than a screen and cannot scroll, so this
// opens the boxes that would cut off text, and fits the page's width.
addEventListener("load", () => {
	// A4 less its margins, in CSS pixels, and the factor by which Chromium itself reduces a wide page.
	const portrait = 718, landscape = 1047, reduction = 1.45;
	/** @param {Element} e @param {Record<string, string>} styles */
	const force = (e, styles) => Object.entries(styles).forEach(([name, value]) => /** @type {HTMLElement} */ (e).style?.setProperty(name, value, "important"));

	// Select the rules for a desktop: those for a tablet, which is as wide as paper, often hide columns.
	// A page without rules for print gets those for the screen. Either apply from now on, to be measured.
	const forPrint = [...document.querySelectorAll("style")].some(e => /print/i.test(e.media) || /@media[^{]*\bprint/i.test(e.textContent ?? ""));
	const tablet = 1024;
	/** @param {CSSRule | CSSStyleSheet} rule */
	const lowerBreakpoints = rule => {
		if (rule instanceof CSSMediaRule || rule instanceof CSSStyleSheet) {
			rule.media.mediaText = rule.media.mediaText.replace(/\bprint\b/g, "all").replace(/\bscreen\b/g, forPrint ? "speech" : "all").replace(/(width[\s:<>=]+)([\d.]+)(px|r?em)/g,
				(query, feature, size, unit) => size * (unit === "px" ? 1 : 16) <= tablet ? `${feature}1px` : query);
		}
		if (rule instanceof CSSGroupingRule || rule instanceof CSSStyleSheet) [...rule.cssRules].forEach(lowerBreakpoints);
	};
	[...document.styleSheets].filter(sheet => !sheet.href).forEach(lowerBreakpoints);

	// A fixed bar would cover text on every page.
	const bars = [...document.querySelectorAll("body *")].filter(e => {
		if (getComputedStyle(e).position !== "fixed" || !e.textContent?.trim()) return false;
		const box = e.getBoundingClientRect();
		return box.width > innerWidth / 2 && box.height < innerHeight / 3 && [box.top, innerHeight - box.bottom].some(gap => gap > -2 && gap < 30);
	});
	for (const e of bars) force(e, { position: "relative", inset: "auto", transform: "none" });

	// Chromium's own placeholder for an image may be invisible, or cut off its description.
	const spacer = 5, icon = 64; // the largest sides
	const missing = [...document.images].filter(img => img.naturalWidth === 0 && img.checkVisibility({ opacityProperty: true, visibilityProperty: true }));
	for (const { img, sides, isPlaced } of missing.map(img => ({
		img, sides: ["width", "height"].map(side => Number(img.computedStyleMap().get(side)?.toString().replace(/px$/, ""))), isPlaced: /absolute|fixed/.test(getComputedStyle(img).position) }))) {
		if (sides.some(side => side <= spacer)) {
			force(img, { visibility: "hidden" });
		} else if (isPlaced || sides.every(side => side <= icon) && !img.alt) { // a text would run into its neighbours
			img.alt = " ";
			force(img, { outline: "1px dashed black", "outline-offset": "-1px" });
		} else {
			img.replaceWith(Object.assign(document.createElement("span"), { textContent: ` [image${img.alt ? `: ${img.alt}` : " not included"}] ` }));
		}
	}

	// A paragraph on one line would shrink the page. Aligned columns must not wrap.
	for (const e of document.querySelectorAll("pre")) {
		const wide = e.innerText.split("\n").map(line => line.trimEnd()).filter(line => line.length > 85);
		if (wide.some(line => line.length > 180) && !wide.some(line => /\S {3,}\S|[\t|]/.test(line))) force(e, { "white-space": "pre-wrap" });
	}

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
	for (const e of document.querySelectorAll("select")) {
		if (!e.multiple && e.size < 2) {
			if (e.clientWidth > 1 && 7 * (e.selectedOptions[0]?.label.length ?? 0) + 20 > e.clientWidth) force(e, { width: "auto", "max-width": "none", "field-sizing": "content" });
			continue;
		}
		for (const option of e.selectedOptions) option.label = `✓ ${option.label}`; // its highlight is too pale
		e.size = Math.max(e.size, e.length, 2);
	}
	for (const e of document.querySelectorAll("input")) {
		if (/checkbox|radio/.test(e.type) && e.matches(":disabled") && getComputedStyle(e).appearance === "auto") force(e, { filter: "brightness(0.58) contrast(20)" }); // it is white on pale grey
		if (!e.value && e.placeholder.length > e.size) force(e, { "min-width": `${e.placeholder.length + 2}ch` });
		if (e.clientWidth > 1 && e.scrollWidth > e.clientWidth) force(e, { "min-width": `${e.scrollWidth + 8}px` });
	}

	// On two lines, -1 522.80 reads as two amounts.
	for (const e of document.querySelectorAll("td")) {
		if (/^\s*[-+−]?\d{1,3}(?: \d{3}){1,3}(?:[.,]\d+)?(?: ?\S{1,3})?\s*$/.test(e.textContent ?? "")) force(e, { "text-wrap-mode": "nowrap" });
	}

	// Other fonts, or the lack of a style sheet, make cells and floats run into their neighbours.
	const range = new Range(), minGap = 5;
	/** @param {Node} node */
	const extent = node => (range.selectNodeContents(node), range.getBoundingClientRect());
	const cells = [...document.querySelectorAll("td, th")].filter(e => e.textContent?.trim() && e.nextElementSibling);
	const overflowing = cells.filter(e => e.scrollWidth > e.clientWidth + 2 && getComputedStyle(e).overflowX === "visible");
	for (const table of new Set(overflowing.map(e => e.closest("table") ?? e))) {
		force(table, { "table-layout": "auto" });
		table.querySelectorAll(':scope > colgroup > [width="100%"]').forEach(rest => rest.removeAttribute("width")); // it would squeeze the others
	}
	const touching = cells.filter(e => {
		const next = /** @type {Element} */ (e.nextElementSibling);
		return !e.querySelector("div, p, table") && getComputedStyle(e).borderRightStyle === "none" && Math.abs(extent(next).left - extent(e).right) < minGap &&
			/\w$/.test(e.textContent?.trim() ?? "") && /^\s*\w/.test(next.textContent ?? "");
	});
	for (const e of touching) force(e, { "padding-right": `${2 * minGap}px` });

	// A wide window has room for a negative margin. Text that is wholly outside is hidden on purpose.
	const texts = document.createTreeWalker(document.documentElement, NodeFilter.SHOW_TEXT);
	const maxOverhang = 200;
	let overhang = 0;
	while (getComputedStyle(document.body).direction === "ltr" && texts.nextNode()) {
		const { left, right } = extent(texts.currentNode);
		if (left > -maxOverhang && right > 8 && texts.currentNode.textContent?.trim()) overhang = Math.max(overhang, -left);
	}
	if (overhang > 2) force(document.documentElement, { "margin-left": `${overhang}px` });
	const width = document.documentElement.scrollWidth;
	// Chromium widens the layout of a page that it reduces, which is no help if the excess moves along.
	const own = document.documentElement.offsetWidth, trial = document.documentElement.appendChild(document.createElement("style"));
	trial.textContent = `html { width: ${width - overhang}px !important }`;
	trial.textContent = document.documentElement.scrollWidth > width + 2 ? `html { width: ${own}px !important }` : "";
	if (width > portrait * reduction) {
		const page = document.createElement("style");
		page.textContent = "@page { size: A4 landscape }";
		document.documentElement.append(page);
		force(document.documentElement, { zoom: String(Math.min(1, landscape * reduction / width)) });
	}

	// A few lines are not worth a second page, unless the author has set the paper or its breaks.
	const maxOverflow = 1.12, spare = 8;
	const height = document.documentElement.scrollHeight;
	if (width <= portrait && height > landscape && height <= landscape * maxOverflow &&
		!/@page|break-(?:before|after)/i.test(document.body.outerHTML + [...document.querySelectorAll("head style")].slice(1).map(e => e.textContent).join())) {
		force(document.documentElement, { zoom: String((landscape - spare) / height) });
	}
});
