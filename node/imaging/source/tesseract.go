package source

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/language"

	"github.com/faxmesh/faxmesh/node/imaging/fence"
)

// Tesseract runs the OCR program in the converter sandbox, at a low CPU priority.
type Tesseract struct {
	Path      string
	Languages []string // such as "eng" and "deu"
	Scratch   string   // as in Opener
}

// FindTesseract returns the configured program or, if configured is empty, the one in PATH, with
// those of the languages that are installed. The result is nil if the program is Off or missing, or
// has none of the languages. The error names the missing languages, and may accompany a result.
func FindTesseract(ctx context.Context, configured string, languages []string) (*Tesseract, error) {
	path, err := find(configured, "tesseract")
	if path == "" {
		return nil, err
	}
	list := exec.CommandContext(ctx, path, "--list-langs")
	list.Env = append(tesseractEnv(), "PATH="+os.Getenv("PATH")) // as in the sandbox
	output, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("cannot list the languages of %s: %w", path, err)
	}
	_, names, _ := strings.Cut(string(output), "\n") // the first line is a heading
	installed, t := strings.Fields(names), &Tesseract{Path: path}
	for _, language := range languages {
		if !slices.Contains(installed, language) {
			language = tesseractName(language)
		}
		if slices.Contains(installed, language) {
			t.Languages = append(t.Languages, language)
		} else {
			err = errors.Join(err, fmt.Errorf("tesseract lacks the language %q (it has %s); on Debian, install tesseract-ocr-%s",
				language, strings.Join(installed, ", "), strings.ReplaceAll(language, "_", "-")))
		}
	}
	if len(t.Languages) == 0 {
		return nil, err
	}
	return t, err
}

// sparseText is the page segmentation mode that finds text anywhere. The default one takes parts of
// forms, and text near bar codes, for images.
const sparseText = "11"

func tesseractEnv() []string {
	env := []string{"OMP_THREAD_LIMIT=1"} // with threads, concurrent processes stall each other
	if dir := os.Getenv(fence.TessdataVariable); dir != "" {
		if dir, err := filepath.Abs(dir); err == nil {
			env = append(env, fence.TessdataVariable+"="+dir)
		}
	}
	return env
}

// tesseractName converts a language tag such as de or pt-BR to tesseract's name for the language.
// Other names are only converted to lower case.
func tesseractName(name string) string {
	name = strings.ToLower(name)
	tag, err := language.Parse(name)
	if err != nil || len(name) > 2 && name[2] != '-' && name[2] != '_' {
		return name
	}
	base, _ := tag.Base()
	switch script, _ := tag.Script(); {
	case script.String() == "Hans":
		return "chi_sim"
	case script.String() == "Hant":
		return "chi_tra"
	case base.String() == "nb", base.String() == "nn":
		return "nor"
	}
	return base.ISO3()
}

// Recognize returns the words of a PNM image in tesseract's TSV format.
func (t *Tesseract) Recognize(ctx context.Context, image []byte, dpi int) ([]byte, error) {
	dir, err := os.MkdirTemp(t.Scratch, workDirPattern)
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	var tsv bytes.Buffer
	w := task{document: io.NewSectionReader(bytes.NewReader(image), 0, int64(len(image))), output: "words.tsv", result: &tsv, idle: true, env: tesseractEnv()}
	if w.dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	argv := []string{t.Path, documentName, "words", "-l", strings.Join(t.Languages, "+"), "--dpi", strconv.Itoa(dpi), "--psm", sparseText, "-c", "tessedit_create_tsv=1"}
	// The sandbox limits CPU time. On a busy machine, an idle process needs much longer by the clock.
	ctx, cancel := context.WithTimeout(ctx, 15*ProgramTime)
	defer cancel()
	output, err := "", errNoNamespace
	for level := inMemory; level <= noNamespaces && errors.Is(err, errNoNamespace); level++ {
		output, err = w.attempt(ctx, argv, level)
	}
	if err != nil {
		return nil, fmt.Errorf("tesseract: %w: %s", err, firstLine(output))
	}
	return tsv.Bytes(), nil
}
