package source

import (
	"fmt"
	"slices"
	"strings"
)

// conversion describes how external programs convert a kind of document to PDF or PNG.
type conversion struct {
	description string // for use in a sentence
	advice      string // advice if no converter is installed
	converters  []converter
}

// converter is an invocation of an external program. It runs in the directory that holds
// the file documentName and writes its result there.
type converter struct {
	*program
	output Kind // PDF or PNG
	args   []string
	input  string    // name of the input file, if it is not documentName
	needs  component // the LibreOffice component; zero if it depends on the document
	// followsLinks is set if the program fetches the local files and URLs that a document
	// references. It then runs only in a full sandbox.
	followsLinks bool
}

// program is an external executable.
type program struct {
	title      string                // display name
	names      []string              // names to look up in PATH, best first
	key        string                // in NCFXSERVER.DAT, section DOCUMENTS
	configured func(Programs) string // returns the configured path
}

var (
	ghostscript = &program{"Ghostscript", []string{"gs", "gswin64c"}, "GHOSTSCRIPT", func(p Programs) string { return p.Ghostscript }}
	libreOffice = &program{"LibreOffice", []string{"soffice", "libreoffice"}, "LIBREOFFICE", func(p Programs) string { return p.LibreOffice }}
	chromium    = &program{"Chromium", []string{"chromium-headless-shell", "chrome-headless-shell"}, "CHROMIUM", func(p Programs) string { return p.Chromium }}
	librsvg     = &program{"rsvg-convert", []string{"rsvg-convert"}, "RSVGCONVERT", func(p Programs) string { return p.RSVGConvert }}
	libheif     = &program{"heif-convert", []string{"heif-dec", "heif-convert"}, "HEIFCONVERT", func(p Programs) string { return p.HEIFConvert }}
)

// documentName is the input file in a converter's working directory. The result has the
// same name plus an extension. Absolute paths are avoided because converters treat a
// percent sign in them as a pattern or URL escape.
const documentName = "document"

var resultNames = map[Kind]string{PDF: documentName + ".pdf", PNG: documentName + ".png"}

// workDirURL is an argument placeholder for the working directory's URL.
const workDirURL = "{here}"

// conversions lists the converters for each kind of document, best first.
var conversions = map[Kind]conversion{
	PostScript: {"a PostScript document", "print it as PDF", []converter{
		{program: ghostscript, output: PDF, args: []string{"-q", "-dSAFER", "-dBATCH", "-dNOPAUSE", "-sDEVICE=pdfwrite", "-dAutoRotatePages=/None", "-dEPSCrop",
			"-dCompatibilityLevel=1.7", "-sstdout=%stderr", "-sOutputFile=document.pdf", documentName}},
	}},
	Office: {"an office document", "save it as PDF", []converter{
		{program: libreOffice, output: PDF, args: office2PDF()},
	}},
	HTML: {"a web page", "open it in a browser and print it as PDF", []converter{
		// Chromium's own sandbox and GPU process cannot start inside the converter's sandbox.
		{program: chromium, output: PDF, input: "document.html", followsLinks: true, args: []string{"--headless", "--no-sandbox", "--no-zygote", "--in-process-gpu",
			"--disable-gpu", "--disable-dev-shm-usage", "--host-resolver-rules=MAP * ~NOTFOUND", "--user-data-dir=profile", "--window-size=718,1047", "--hide-scrollbars",
			"--no-pdf-header-footer", "--disable-pdf-tagging", "--print-to-pdf=document.pdf", workDirURL + "/document.html"}},
		{program: libreOffice, output: PDF, args: office2PDF("--infilter=HTML (StarWriter)"), needs: writer, followsLinks: true},
	}},
	SVG: {"an SVG drawing", "open it in a browser and print it as PDF", []converter{
		{program: librsvg, output: PDF, args: []string{"--format=pdf", "--output=document.pdf", documentName}}, // reads only files next to the drawing
		{program: libreOffice, output: PDF, args: office2PDF(), needs: impress, followsLinks: true},
	}},
	HEIC: {"a HEIC image", "save it as JPEG", []converter{{program: libheif, output: PNG, args: []string{documentName, "document.png"}}}},
	AVIF: {"an AVIF image", "save it as JPEG", []converter{{program: libheif, output: PNG, args: []string{documentName, "document.png"}}}},
}

var officeFlags = []string{"--headless", "--norestore", "--nodefault", "--nolockcheck", "-env:UserInstallation=" + workDirURL + "/profile"}

// office2PDF returns the arguments that make LibreOffice convert to PDF, including
// extraOptions.
func office2PDF(extraOptions ...string) []string {
	return slices.Concat(officeFlags, extraOptions, []string{"--convert-to", "pdf", "--outdir", ".", documentName})
}

// argv returns the command line for the executable path and the working directory dir.
func (m converter) argv(path, dir string) []string {
	argv := []string{path}
	for _, a := range m.args {
		argv = append(argv, strings.Replace(a, workDirURL, fileURL(dir), 1))
	}
	return argv
}

// choose returns the first installed converter for kind, and its path.
func (p Programs) choose(kind Kind) (converter, string, error) {
	c := conversions[kind]
	var titles, keys []string
	for _, m := range c.converters {
		if path, err := find(m.configured(p), m.names...); err != nil || path != "" {
			return m, path, err
		}
		titles, keys = append(titles, m.title), append(keys, m.key)
	}
	return converter{}, "", fmt.Errorf("%w: the file is %s, and there is no %s on this server to convert it (%s in NCFXSERVER.DAT); %s",
		ErrUnsupported, c.description, strings.Join(titles, " or "), strings.Join(keys, ", "), c.advice)
}

// Converts reports whether the converter for kind is installed, or none is needed.
func (o *Opener) Converts(kind Kind) bool {
	if _, needs := conversions[kind]; !needs {
		return true
	}
	_, path, err := o.Programs.choose(kind)
	return o.PDF != nil && err == nil && path != ""
}
