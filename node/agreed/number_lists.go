package agreed

import (
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Apart lists the numbers for which faxes never share a call.
var Apart = setting("separate-calls",
	"Numbers for which each fax gets its own call, such as `+4533123456, +4930*`. A trailing * matches any digits; `*` alone disables shared calls.",
	noNumbers, readNumbers, writeNumbers)

// sharedCalls lists the numbers for which faxes may share a call.
var sharedCalls = setting("shared-calls",
	"Numbers for which waiting faxes may share a call, such as `+4533123456, +4930*`. Many fax servers file a whole call as one document.",
	noNumbers, readNumbers, writeNumbers)

// MayShareCall reports whether the settings let faxes to number share a call. canonical returns the
// canonical form of an entry that was written without its country code.
func MayShareCall(stored Stored, number string, canonical func(entry string) (string, error)) bool {
	listed := func(list Numbers) bool {
		return list.Has(number) || slices.ContainsFunc(list, func(entry string) bool {
			if strings.HasPrefix(entry, "+") {
				return false
			}
			full, err := canonical(entry)
			return err == nil && Numbers{full}.Has(number)
		})
	}
	return listed(sharedCalls.In(stored)) && !listed(Apart.In(stored))
}

const noNumbers = "none"

// Numbers is a list of canonical telephone numbers. An entry that ends in * is a prefix.
type Numbers []string

// Has reports whether number matches an entry of n.
func (n Numbers) Has(number string) bool {
	number, _, _ = strings.Cut(number, ",")
	for _, one := range n {
		if begin, more := strings.CutSuffix(one, "*"); one == number || more && strings.HasPrefix(number, begin) {
			return true
		}
	}
	return false
}

func writeNumbers(n Numbers) string {
	if len(n) == 0 {
		return noNumbers
	}
	return strings.Join(n, ", ")
}

func readNumbers(value string) (all Numbers, err error) {
	if strings.EqualFold(value, noNumbers) {
		return nil, nil
	}
	for _, typed := range strings.Split(value, ",") {
		begin, more := strings.CutSuffix(strings.TrimSpace(typed), "*")
		number := fax.Digits(begin)
		switch {
		case number == "" && !more || strings.Trim(begin, "+0123456789 -./()") != "":
			return nil, fmt.Errorf("%.40q is not a telephone number", typed)
		case strings.HasPrefix(number, "00"):
			return nil, fmt.Errorf("the number %.40q starts with 00; write it with + and the country code", typed)
		}
		if more {
			number += "*"
		}
		all = append(all, number)
	}
	return all, nil
}
