// @ts-check
// Runs in a web page before it is printed, as its only script. Paper cannot scroll, so this opens
// the page's scrolling boxes and fits its width.
addEventListener("load", () => {
	// A4 less its margins, in CSS pixels, and the factor by which Chromium itself reduces a wide page.
	const portrait = 718, landscape = 1047, reduction = 1.45;
	/** @param {Element} e @param {Record<string, string>} styles */
	const force = (e, styles) => Object.entries(styles).forEach(([name, value]) => /** @type {HTMLElement} */ (e).style?.setProperty(name, value, "important"));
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
