package agreed

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// choice declares a setting whose value is one of the given options.
func choice(name, meaning, defaultValue string, options ...string) *Setting[string] {
	read := func(value string) (string, error) {
		if value = strings.ToLower(value); slices.Contains(options, value) {
			return value, nil
		}
		return "", fmt.Errorf("the value %.40q is not one of %s", value, strings.Join(options, ", "))
	}
	return setting(name, meaning, defaultValue, read, func(v string) string { return v })
}

func onOff(name, meaning string, standard bool) *Setting[bool] {
	return setting(name, meaning, writeOnOff(standard), readOnOff, writeOnOff)
}

func readOnOff(value string) (bool, error) {
	switch strings.ToLower(value) {
	case "on", "yes", "true", "1":
		return true, nil
	case "off", "no", "false", "0":
		return false, nil
	}
	return false, fmt.Errorf("the value %.40q is neither on nor off", value)
}

func writeOnOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

func number(name, meaning string, defaultValue, minValue, maxValue int) *Setting[int] {
	read := func(value string) (int, error) { return readNumber(value, minValue, maxValue) }
	return setting(name, meaning, strconv.Itoa(defaultValue), read, strconv.Itoa)
}

func readNumber(value string, least, most int) (int, error) {
	n, err := strconv.Atoi(value)
	switch {
	case err != nil:
		return 0, fmt.Errorf("the value %.40q is not a whole number", value)
	case n < least || n > most:
		return 0, fmt.Errorf("the value %d is not between %d and %d", n, least, most)
	}
	return n, nil
}

// span declares a duration setting, with values such as 90s, 10 minutes or 2d.
func span(name, meaning, defaultValue string, minValue, maxValue time.Duration) *Setting[time.Duration] {
	read := func(value string) (time.Duration, error) { return readSpan(value, minValue, maxValue) }
	return setting(name, meaning, defaultValue, read, writeSpan)
}

// spans declares a setting that is a list of durations, such as 1m 2m 5m.
func spans(name, meaning, defaultValue string, minValue, maxValue time.Duration) *Setting[[]time.Duration] {
	read := func(value string) (all []time.Duration, err error) {
		for _, word := range words(value) {
			d, err := readSpan(word, minValue, maxValue)
			if err != nil {
				return nil, err
			}
			all = append(all, d)
		}
		switch {
		case len(all) == 0:
			return nil, fmt.Errorf("no duration given; use a list such as 1m 5m 1h")
		case len(all) > maxSpans:
			return nil, fmt.Errorf("the list has %d durations; at most %d are allowed", len(all), maxSpans)
		}
		return all, nil
	}
	write := func(all []time.Duration) string {
		texts := make([]string, len(all))
		for i, d := range all {
			texts[i] = writeSpan(d)
		}
		return strings.Join(texts, " ")
	}
	return setting(name, meaning, defaultValue, read, write)
}

const maxSpans = 50

// units lists the duration units, longest first.
var units = []struct {
	length time.Duration
	names  []string // the first is used for output
}{
	{24 * time.Hour, []string{"d", "day", "days"}},
	{time.Hour, []string{"h", "hour", "hours"}},
	{time.Minute, []string{"m", "min", "minute", "minutes"}},
	{time.Second, []string{"s", "sec", "second", "seconds"}},
}

// words splits a list of durations, such as "1m, 2 min;5m", into its elements.
func words(value string) (found []string) {
	for _, part := range strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(" \t,;\u00a0", r) }) {
		if last := len(found) - 1; last >= 0 && strings.Trim(part, "0123456789.") == part && strings.Trim(found[last], "0123456789.") == "" {
			found[last] += part // the unit of the preceding number
			continue
		}
		found = append(found, part)
	}
	return found
}

func readSpan(value string, least, most time.Duration) (time.Duration, error) {
	text := strings.ToLower(strings.Join(strings.Fields(value), ""))
	count := strings.TrimRight(text, "abcdefghijklmnopqrstuvwxyz")
	n, err := strconv.ParseFloat(count, 64)
	valid := err == nil && n >= 0 && n <= 1e6
	if valid && count == text {
		return 0, fmt.Errorf("the duration %.40q has no unit; write it as 90s, 10m, 2h or 3d", value)
	}
	for _, unit := range units {
		if valid && slices.Contains(unit.names, text[len(count):]) {
			d := time.Duration(n * float64(unit.length)).Round(time.Second)
			if d < least || d > most {
				return 0, fmt.Errorf("the duration %s is not between %s and %s", writeSpan(d), writeSpan(least), writeSpan(most))
			}
			return d, nil
		}
	}
	return 0, fmt.Errorf("%.40q is not a duration; write it as 90s, 10m, 2h or 3d", value)
}

// writeSpan formats d in the largest unit that divides it.
func writeSpan(d time.Duration) string {
	for _, unit := range units {
		if d >= unit.length && d%unit.length == 0 {
			return strconv.Itoa(int(d/unit.length)) + unit.names[0]
		}
	}
	return strconv.Itoa(int(d/time.Second)) + "s"
}
