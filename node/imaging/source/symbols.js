// @ts-check
// Runs in a web page before it is printed. The server lacks the symbol fonts of Windows, so this replaces
// their letters by the signs that they show. Otherwise a ticked box would be "þ", and "μg" would be "mg".
{
	/** The code points of the signs, by font and letter. @type {Record<string, Record<number, number> | undefined>} */
	const fonts = JSON.parse(document.currentScript?.dataset.symbols ?? "{}");
	addEventListener("load", () => {
		const texts = document.createTreeWalker(document.documentElement, NodeFilter.SHOW_TEXT);
		/** @type {[Node, HTMLElement, Record<number, number>][]} */
		const found = [];
		while (texts.nextNode()) {
			const parent = /** @type {HTMLElement} */ (texts.currentNode.parentElement);
			const signs = fonts[getComputedStyle(parent).fontFamily.split(",")[0].replaceAll('"', "").toLowerCase()];
			if (signs) found.push([texts.currentNode, parent, signs]);
		}
		for (const [text, parent, signs] of found) {
			text.textContent = (text.textContent ?? "").replace(/./g, letter => String.fromCodePoint(signs[letter.charCodeAt(0)] ?? letter.charCodeAt(0)));
			parent.style.setProperty("font-family", "sans-serif", "important");
		}
	});
}
