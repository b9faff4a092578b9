package locale

import (
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"sync"
)

// Block is one message of a catalogue file.
type Block struct {
	File  string
	Texts []string // in the order of Languages
}

// Catalog holds the translations of all messages.
type Catalog struct {
	Blocks []Block // in the order of the files, including repeated messages

	messages map[string]Block // by English text
	shapes   map[string]Block // by the shape of the English text
	patterns func() []pattern
}

// Load reads the translation files that match glob. A file has one block per message, separated by
// empty lines, and a block has one line for each of Languages. If a message is repeated, its first
// block is used. Load skips malformed blocks and reports the first one; the Catalog is never nil.
func Load(files fs.FS, glob string) (*Catalog, error) {
	c := &Catalog{messages: map[string]Block{}, shapes: map[string]Block{}}
	c.patterns = sync.OnceValue(c.compilePatterns)
	names, failure := fs.Glob(files, glob)
	for _, name := range names {
		data, err := fs.ReadFile(files, name)
		if err != nil {
			return c, err
		}
		for _, text := range emptyLines.Split(strings.TrimSpace(strings.ReplaceAll(string(data), "\r", "")), -1) {
			b := Block{name, strings.Split(text, "\n")}
			if len(b.Texts) != len(Languages) {
				if failure == nil && text != "" {
					failure = fmt.Errorf("translation file %s: message %q has %d lines; write one for each of the %d languages", name, b.Texts[0], len(b.Texts), len(Languages))
				}
				continue
			}
			c.Blocks = append(c.Blocks, b)
			if _, repeated := c.messages[b.Texts[0]]; !repeated {
				c.messages[b.Texts[0]], c.shapes[shape(b.Texts[0])] = b, b
			}
		}
	}
	return c, failure
}

var emptyLines = regexp.MustCompile(`\n\s*\n`)

// verb matches a formatting verb. Its groups are the argument index, if any, and the letter.
var verb = regexp.MustCompile(`%(?:\[(\d)\])?[.\d]*([a-z%])`)

// ReplaceVerbs replaces each formatting verb in format with the result of replace, which gets the
// index of the verb's argument and the verb's letter. It replaces %% with %.
func ReplaceVerbs(format string, replace func(arg int, letter string) string) string {
	arg := -1
	return verb.ReplaceAllStringFunc(format, func(v string) string {
		m := verb.FindStringSubmatch(v)
		if m[2] == "%" {
			return "%"
		}
		if arg++; m[1] != "" {
			arg = int(m[1][0] - '1')
		}
		return replace(arg, m[2])
	})
}
