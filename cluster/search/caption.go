package search

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

const maxHeadingWords = 8

var (
	// topicLabel matches the start of a letter's subject line.
	topicLabel = regexp.MustCompile(`(?i)^\W*(re|subject|regarding|betreff|betr\.?|objet|asunto|件名) ?[:：]`)
	// fieldLabel matches the label in a line that one of previewCues matches.
	fieldLabel = regexp.MustCompile(`(?i)^[^\pL]*\pL+( name\b)? ?[:： ]`)
	// longWord is missing in the short runs of capitals as which a bar code is read.
	longWord = regexp.MustCompile(`\p{Ll}{4}|\pL{6}|\p{Lo}{3}`)
	// notHeading matches a field, a date, an address, a salutation or a part of a sentence.
	notHeading = regexp.MustCompile(`[:：@]|\d{3}|\d[./]\d|^\d| \d+$|^\p{Ll}|[.,;。、]$|^(Dear|Dr|Mrs?|Ms|To|From)\b`)
)

// Caption says what kind of paper a text is, and whom it concerns.
type Caption struct{ Heading, Person string }

// Caption returns the person that Preview names, with the subject of the cover page or of the person's page, or else
// with the nearest heading between the letterhead and the person. It is zero unless the text has both.
func (t Text) Caption() Caption {
	pages := strings.Split(string(t), "\n")
	subject, _ := cutCover(pages[0])
	for _, cue := range previewCues {
		for _, page := range pages[:min(len(pages), previewPages)] {
			lines := strings.Split(page, string(lineEnd))
			at := slices.IndexFunc(lines, func(line string) bool { return cue.MatchString(line) && !topicLabel.MatchString(line) })
			if at < 0 {
				continue
			}
			c := Caption{Heading: cmp.Or(subject, headingAbove(lines, at)), Person: valueAfter(fieldLabel, lines[at:])}
			if c.Heading == "" || c.Person == "" || isBatch(pages, cue) {
				return Caption{}
			}
			return c
		}
	}
	return Caption{}
}

func headingAbove(lines []string, person int) string {
	if i := slices.IndexFunc(lines, topicLabel.MatchString); i >= 0 {
		return valueAfter(topicLabel, lines[i:])
	}
	for i, line := range slices.Backward(lines[:person]) {
		if i < letterheadLines && contactLine.MatchString(line) {
			break
		}
		if longWord.MatchString(line) && len(strings.Fields(line)) <= maxHeadingWords && !notHeading.MatchString(line) {
			return line
		}
	}
	return ""
}

// valueAfter returns the words after the label that starts lines. They may be on the next line.
func valueAfter(label *regexp.Regexp, lines []string) string {
	words := strings.Fields(label.ReplaceAllString(lines[0], ""))
	if len(words) == 0 && len(lines) > 1 {
		words = strings.Fields(lines[1])
	}
	return strings.Join(words[:min(len(words), previewWords)], " ")
}

// captionPrefix starts the optional entry that holds the caption of a text. It follows the entry of the
// preview, which is the only one that release 0.7 reads.
func captionPrefix(key TextKey) string { return previewPrefix(key) + "\xff" }
