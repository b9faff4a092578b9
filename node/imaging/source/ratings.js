// @ts-check
// Runs in a web page before it is printed.
// A rating is a row of equal signs whose last ones are dimmed. A fax makes them all black, so this outlines those.
addEventListener("load", () => {
	/** Opacity counts first, then hue. @param {Element} sign */
	const strength = sign => {
		const { fill, color } = getComputedStyle(sign.firstElementChild ?? sign);
		const [r, g, b, alpha = 1] = ((sign instanceof SVGElement ? fill : color).match(/[\d.]+/g) ?? []).map(Number);
		return Number(getComputedStyle(sign).opacity) * alpha * (Math.max(r, g, b) - Math.min(r, g, b) > 64 ? 1 : 0.9);
	};
	const rows = [...document.querySelectorAll(":has(> :is(svg, span, i):nth-child(5))")].map(row => [...row.children])
		.filter(signs => signs.length <= 10 && signs.every(e => e.innerHTML === signs[0].innerHTML && (e.tagName === "svg" || e.innerHTML.trim() === "★")));
	const dimmed = rows.filter(signs => new Set(signs.map(strength)).size === 2).flatMap(signs => signs.filter(e => strength(e) < strength(signs[0])));
	for (const sign of dimmed) {
		if (!(sign instanceof SVGElement)) sign.textContent = "☆";
		for (const part of sign.querySelectorAll("path, polygon, circle")) {
			part.setAttribute("style", `fill: none; stroke: ${getComputedStyle(part).fill}; stroke-width: 1px; vector-effect: non-scaling-stroke`);
		}
	}
});
