package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/settings"
)

var rewrite = flag.Bool("rewrite", false, "write the tables of docs/reference/settings.md again")

// settingsFile is the manual page that lists every key.
var settingsFile = filepath.Join("..", "..", "docs", "reference", "settings.md")

const (
	tablesBegin = "<!-- from the source: go test ./cmd/faxmeshd -run TestSettingsDocument -rewrite -->\n"
	tablesEnd   = "<!-- end -->\n"
)

// TestSettingsDocument compares the tables of docs/reference/settings.md with the schemas.
func TestSettingsDocument(t *testing.T) {
	data, err := os.ReadFile(settingsFile)
	if err != nil {
		t.Fatal(err)
	}
	head, rest, ok := strings.Cut(string(data), tablesBegin)
	tables, tail, closed := strings.Cut(rest, tablesEnd)
	if !ok || !closed {
		t.Fatalf("%s has no place for the tables", settingsFile)
	}
	want := documentTables(schema) + documentTables(settings.ClientSchema) + "\n"
	if *rewrite {
		if err := os.WriteFile(settingsFile, []byte(head+tablesBegin+want+tablesEnd+tail), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if tables != want {
		t.Errorf("the tables of %s are not those of the schemas: run this test with -rewrite, and read the difference", settingsFile)
	}
}

// sipPrefix starts the description of each key that only a SIP trunk has.
const sipPrefix = "SIP: "

var (
	// redundant matches the parts of a description that the page's introduction or an empty default already gives.
	redundant = regexp.MustCompile(`^` + sipPrefix +
		`| (A bare file name is|Bare file names in this section are) relative to this settings file\.` +
		`| The policy \(\S+\) takes precedence[^.]*\.|; empty: none\b| Empty: none\.`)
	manualPath = regexp.MustCompile(`\(docs/(\S+\.md)\)`)
)

// documentTables formats a schema as Markdown, with one table per section and another for SIP trunks.
func documentTables(s *settings.Schema) string {
	var sections []string
	keys := map[string][]settings.Key{}
	for _, k := range s.Keys {
		if settings.Superseded(k.Name) {
			continue
		}
		title := "### [" + strings.Replace(k.Section, "#", "n", 1) + "]"
		if strings.HasPrefix(k.Help, sipPrefix) {
			title = "The following keys are for SIP trunks only."
		}
		if keys[title] == nil {
			sections = append(sections, title)
		}
		keys[title] = append(keys[title], k)
	}
	text := "\n## " + s.File + "\n"
	for _, title := range sections {
		text += "\n" + title + "\n\n" + documentTable(keys[title])
	}
	return text
}

// documentTable formats the keys of one table. It has a column of defaults only if a key has one.
func documentTable(all []settings.Key) string {
	keys, companions := foldCompanions(all)
	var b strings.Builder
	usual := usualMarks(keys)
	if usual != "" {
		fmt.Fprintf(&b, "Unmarked keys are%s.\n\n", usual)
	}
	defaults := slices.ContainsFunc(keys, func(k settings.Key) bool { return k.Default != "" })
	if defaults {
		b.WriteString("| key | default | meaning |\n|---|---|---|\n")
	} else {
		b.WriteString("| key | meaning |\n|---|---|\n")
	}
	for _, k := range keys {
		marks := documentMarks(k)
		if marks == usual {
			marks = ""
		} else if usual != "" && !k.Shared {
			marks = " file only" + marks
		}
		fmt.Fprintf(&b, "| `%s`%s |", k.Name, marks)
		if k.Default != "" {
			fmt.Fprintf(&b, " `%s` |", k.Default)
		} else if defaults {
			b.WriteString(" |")
		}
		fmt.Fprintf(&b, " %s%s |\n", documentMeaning(k), companions[k.Name])
	}
	return b.String()
}

// foldCompanions returns the keys that need a row. A key that only holds the file or the expiry
// date of another becomes a note, listed under the other's name.
func foldCompanions(all []settings.Key) (rows []settings.Key, notes map[string]string) {
	notes = map[string]string{}
	for _, k := range all {
		owner := slices.IndexFunc(all, func(o settings.Key) bool { return o.FileKey == k.Name || o.Name+"EXPIRES" == k.Name })
		switch {
		case owner < 0, k.Name == "CERTIFICATE", k.Name == "PASSPHRASEFILE": // these files have a format of their own
			rows = append(rows, k)
		case k.Kind == settings.Date:
			notes[all[owner].Name] += " Expiry: `" + k.Name + "`."
		default:
			notes[all[owner].Name] += " File: `" + k.Name + "`" + documentValues(k) + "."
		}
	}
	return rows, notes
}

// documentMarks returns the marks for a key's scope and for a change without a restart.
func documentMarks(k settings.Key) string {
	marks := map[settings.Scope]string{settings.OfNode: " ◆ server", settings.OfSite: " ◆ site", settings.OfCluster: " ◆"}[k.Scope]
	if k.Shared && k.Scope < settings.OfCluster && !k.Widens {
		marks += " only"
	}
	if k.Live {
		marks += " ↻"
	}
	return marks
}

// usualMarks returns the marks that most keys of a long table have, or "".
func usualMarks(keys []settings.Key) string {
	count := map[string]int{}
	for _, k := range keys {
		marks := documentMarks(k)
		count[marks]++
		if count[marks] > max(5, len(keys)/2) {
			return marks
		}
	}
	return ""
}

// documentMeaning returns a key's description with its limits.
func documentMeaning(k settings.Key) string {
	text := manualPath.ReplaceAllString(redundant.ReplaceAllString(k.Help, ""), "([guide](../$1))")
	first, _, _ := strings.Cut(text, " ")
	if strings.HasPrefix(k.Help, sipPrefix) && !slices.Contains(k.Words, first) {
		text = strings.ToUpper(text[:1]) + text[1:]
	}
	text += documentValues(k)
	if len(k.SentTo) > 0 {
		text += " Secret, tied to " + strings.Join(k.SentTo, ", ") + "."
	} else if k.Secret {
		text += " Secret."
	}
	return strings.ReplaceAll(text, "|", `\|`)
}

// documentValues returns the values that a key accepts, in parentheses, unless its description or the
// page's introduction gives them.
func documentValues(k settings.Key) string {
	low, high := k.Span()
	switch k.Kind {
	case settings.Flag, settings.Date:
		return ""
	case settings.Number, settings.Port:
		return fmt.Sprintf(" (%d to %d)", low, high)
	case settings.Address:
		return " (address or host name)"
	case settings.HostPort:
		if strings.Contains(k.Help, "HOST:PORT") {
			return ""
		}
		return " (`HOST:PORT`)"
	case settings.Word:
		described := regexp.MustCompile(`\w+`).FindAllString(k.Help, -1)
		if !slices.ContainsFunc(k.Words, func(w string) bool { return !slices.Contains(described, w) }) {
			return ""
		}
		return " (`" + strings.Join(k.Words, "`, `") + "`)"
	}
	if high == 255 {
		return ""
	}
	return fmt.Sprintf(" (%d bytes)", high)
}
