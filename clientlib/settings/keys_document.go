package settings

// documentKeys are the keys of NCFXSERVER.DAT for converting, reading and printing documents.
var documentKeys = []Key{
	{
		Section: "DOCUMENTS",
		Name:    "GHOSTSCRIPT",
		Kind:    Text,
		High:    255,
		Help:    "Program that converts PostScript to PDF; empty: gs, if installed; off: reject PostScript.",
	},
	{
		Section: "DOCUMENTS",
		Name:    "LIBREOFFICE",
		Kind:    Text,
		High:    255,
		Help: "Program that converts office documents to PDF; " +
			"empty: soffice or libreoffice, if installed; off: reject them.",
	},
	{
		Section: "DOCUMENTS",
		Name:    "CHROMIUM",
		Kind:    Text,
		High:    255,
		Help: "Program that converts web pages to PDF; " +
			"empty: chromium-headless-shell or chrome-headless-shell, if installed; off: use LIBREOFFICE, if available.",
	},
	{
		Section: "DOCUMENTS",
		Name:    "RSVGCONVERT",
		Kind:    Text,
		High:    255,
		Help:    "Program that converts SVG to PDF; empty: rsvg-convert, if installed; off: use LIBREOFFICE, if available.",
	},
	{
		Section: "DOCUMENTS",
		Name:    "HEIFCONVERT",
		Kind:    Text,
		High:    255,
		Help: "Program that decodes HEIC and AVIF images; " +
			"empty: heif-dec or heif-convert, if installed; off: reject them.",
	},
	{
		Section: "DOCUMENTS",
		Name:    "WORKERS",
		Kind:    Number,
		Default: "0",
		High:    8,
		Help:    "Maximum number of PDF rendering processes; 0: one per core.",
	},
	{
		Section: "READING",
		Name:    "ON",
		Kind:    Flag,
		Default: "1",
		Scope:   OfCluster,
		Live:    true,
		Help:    "1: this server takes part in reading the bar codes and text of received and sent faxes.",
	},
	{
		Section: "READING",
		Name:    "TESSERACT",
		Kind:    Text,
		High:    255,
		Live:    true,
		Help:    "Program that recognizes text; empty: tesseract, if installed; off: read only bar codes.",
	},
	{
		Section: "READING",
		Name:    "LANGUAGES",
		Kind:    Text,
		Default: "eng",
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help: "Comma-separated languages of the faxes, by tesseract's names, such as deu,eng. " +
			"While this is not set, the language of [TELEPHONE] COUNTRY is added if it is installed. Each one costs time.",
	},
	{
		Section: "READING",
		Name:    "FOLDERWAIT",
		Kind:    Number,
		Default: "30",
		High:    240,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Seconds after its arrival for which a fax waits for its text before this server writes it to a folder.",
	},
	{
		Section: "READING",
		Name:    "MAILWAIT",
		Kind:    Number,
		Default: "30",
		High:    240,
		Scope:   OfCluster,
		Live:    true,
		Help: "Seconds after its arrival for which a fax waits for its text before this server mails it as a PDF, " +
			"which is then searchable.",
	},
	{
		Section: "COVER",
		Name:    "TEMPLATE",
		Kind:    Text,
		File:    true,
		High:    255,
		Help: "Cover page template file (docs/setup/cover-pages.md); empty: the built-in template. " +
			"A bare file name is relative to this settings file. Use the same TEMPLATE and FONTS on all servers.",
	},
	{
		Section:  "COVER",
		Name:     "FONTS",
		Kind:     Text,
		FileList: true,
		High:     1000,
		Help: "Comma-separated TrueType or OpenType font files for cover pages and plain text. " +
			"The built-in fonts cover only Latin, Greek and Cyrillic.",
	},
	{
		Section: "HEADER",
		Name:    "ON",
		Kind:    Flag,
		Default: "1",
		Scope:   OfCluster,
		Live:    true,
		Help: "1: print a header line with date, time, sender, recipient and page number on each sent page. " +
			"Many countries require it by law.",
	},
	{
		Section: "HEADER",
		Name:    "NAME",
		Kind:    Text,
		High:    60,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Sender's name in the header line; empty: the server's SITE, or else its NAME.",
	},
	{
		Section: "HEADER",
		Name:    "LANGUAGE",
		Kind:    Text,
		High:    2,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Two-letter language code of the header line, such as de; empty: English.",
	},
	{
		Section: "HEADER",
		Name:    "TIMEZONE",
		Kind:    Text,
		High:    64,
		Scope:   OfSite,
		Widens:  true,
		Live:    true,
		Help:    "Time zone of the header line, such as Europe/Berlin; empty: the machine's time zone.",
	},
	{
		Section: "PRINTING",
		Name:    "COMMAND",
		Kind:    Text,
		High:    1000,
		Help: "Command that prints faxes for departments, with space-separated arguments; " +
			"empty: lp from CUPS (docs/reference/gateways.md).",
	},
}
