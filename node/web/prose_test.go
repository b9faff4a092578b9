package web

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"testing"
)

// proseReaders counts, by file, the places that may match English text.
var proseReaders = map[string]int{
	// Texts that released commands store without a code.
	"clientlib/activity/subjects.go":          1,
	"clientlib/fax/split_activity.go":         1,
	"cluster/former/former.go":                1,
	"cluster/ledger/job_doubt.go":             2,
	"cluster/ledger/job_resend.go":            1,
	"node/desk/oidc_diagnose.go":              1,
	"node/internal/disclosure/batches.go":     2,
	"node/internal/disclosure/entries.go":     2,
	"node/internal/disclosure/old_entries.go": 1,
	"node/internal/disclosure/trace.go":       3,
	"node/internal/forwarded/forwarded.go":    2,
	"node/web/activity.go":                    17,
	"node/web/history.go":                     1,
	"node/web/person_names.go":                1,
	"node/web/status_text.go":                 1,

	// Errors of libraries and other servers that have no type.
	"clientlib/callback.go":                        1,
	"clientlib/directory/conn.go":                  1,
	"cluster/ledger/internal/storage/bolt_file.go": 1,
	"cluster/peer/version.go":                      2,
	"node/internal/openid/identity.go":             1,

	// A package's prefix is removed for display.
	"node/api/api.go":               1,
	"node/linekind/atline/probe.go": 1,
}

var (
	textSearch = regexp.MustCompile(`^(strings\.(HasPrefix|HasSuffix|Contains|Cut|CutPrefix|CutSuffix|TrimPrefix|Index|EqualFold)|fmt\.Sscanf|\w+\.(MatchString|FindStringSubmatch))$`)
	proseField = regexp.MustCompile(`(\.(Reason|Detail|Why|Waits|Error\(\))|^(reason|detail|warning|note))$`)
	twoWords   = regexp.MustCompile(`[a-z]{2} [a-z]{2}`)
)

// The server decides by codes and error kinds. The test notices a search in a reason, a warning, a
// detail or an error's text, and a search for or comparison with a literal of several words.
func TestNoLogicReadsEnglish(t *testing.T) {
	isPhrase := func(e ast.Expr) bool { text, _ := stringOf(e); return twoWords.MatchString(text) }
	readsDocuments := regexp.MustCompile(`^(node/imaging|modem)/`)
	for _, f := range serverFiles(t) {
		var found []string
		for n := range ast.Preorder(f.File) {
			switch n := n.(type) {
			case *ast.CallExpr:
				if len(n.Args) > 0 && textSearch.MatchString(types.ExprString(n.Fun)) && (proseField.MatchString(types.ExprString(n.Args[0])) || slices.ContainsFunc(n.Args[1:], isPhrase)) {
					found = append(found, types.ExprString(n))
				}
			case *ast.BinaryExpr:
				if (n.Op == token.EQL || n.Op == token.NEQ) && isPhrase(n.Y) {
					found = append(found, types.ExprString(n))
				}
			}
		}
		if len(found) != proseReaders[f.path] && !readsDocuments.MatchString(f.path) {
			t.Errorf("%s matches English in %d places, but proseReaders lists %d; use fax.DeclareMessage or an error kind: %q", f.path, len(found), proseReaders[f.path], found)
		}
	}
}
