package sipline

import (
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/match"
)

// block is an inclusive range of telephone numbers of one length.
type block struct{ first, last string }

type blocks []block

const (
	maxDigits = 18  // of a number in a block; more than E.164 allows, and within an int64
	maxListed = 200 // numbers that blocks.expand returns
)

// parseBlocks parses the NUMBERS setting.
func parseBlocks(value string) (all blocks, err error) {
	plain := strings.NewReplacer(" ", "", "-", "", "/", "")
	for _, item := range list(value) {
		var b block
		var isRange bool
		if b.first, b.last, isRange = strings.Cut(plain.Replace(item), match.RangeMark); !isRange {
			stem := strings.TrimRight(b.first, "Xx")
			open := len(b.first) - len(stem)
			b = block{stem + strings.Repeat("0", open), stem + strings.Repeat("9", open)}
		}
		if !isNumber(b.first) || !isNumber(b.last) || len(b.first) != len(b.last) || b.first > b.last || (b.first[0] == '+') != (b.last[0] == '+') {
			return nil, fmt.Errorf("%q is not a number or block; write +4930123400, +49301234XX or +4930123400..+4930123449", item)
		}
		all = append(all, b)
	}
	return all, nil
}

func isNumber(s string) bool {
	s = strings.TrimPrefix(s, "+")
	return s != "" && len(s) <= maxDigits && strings.Trim(s, "0123456789") == ""
}

// with returns the blocks and the line's main number in the notation of package match.
func (all blocks) with(main string) (numbers match.Blocks) {
	if main = fax.Digits(main); isNumber(main) { // a NUMBER with * or # matches no called number
		numbers = append(numbers, main)
	}
	for _, b := range all {
		numbers = append(numbers, b.first+match.RangeMark+b.last)
	}
	return numbers
}

// expand lists every telephone number in the blocks. It skips a block that would take the list
// beyond maxListed numbers.
func (all blocks) expand() (numbers []string) {
	for _, b := range all {
		numbers = append(numbers, match.Expand(b.first+match.RangeMark+b.last, maxListed-len(numbers))...)
	}
	return numbers
}

// numberList implements linekind.NumberFinder.
type numberList struct {
	listed atomic.Pointer[func(string) bool]
}

func (n *numberList) SetListed(listed func(number string) bool) { n.listed.Store(&listed) }

func (n *numberList) lists(number string) bool {
	listed := n.listed.Load()
	return listed != nil && (*listed)(number)
}
