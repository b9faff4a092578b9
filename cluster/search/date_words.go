package search

import (
	"regexp"
	"slices"
	"strings"
)

// dateWords holds, by language, the names of the months and of the days, in normalized form.
var dateWords = map[string][]string{
	"en": strings.Fields("january february march april may june july august september october november december today yesterday " +
		"monday tuesday wednesday thursday friday saturday sunday"),
	"de": strings.Fields("januar februar marz april mai juni juli august september oktober november dezember heute gestern " +
		"montag dienstag mittwoch donnerstag freitag samstag sonntag"),
	"fr": strings.Fields("janvier fevrier mars avril mai juin juillet aout septembre octobre novembre decembre aujourd'hui hier " +
		"lundi mardi mercredi jeudi vendredi samedi dimanche"),
	"es": strings.Fields("enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre hoy ayer " +
		"lunes martes miercoles jueves viernes sabado domingo"),
	"ja": strings.Fields("1月 2月 3月 4月 5月 6月 7月 8月 9月 10月 11月 12月 今日 昨日 " +
		"月曜日 火曜日 水曜日 木曜日 金曜日 土曜日 日曜日"),
}

// weeksAgo holds the names of this week and the last, in normalized form.
var weeksAgo = map[string]int{
	"this week": 0, "diese woche": 0, "cette semaine": 0, "esta semana": 0, "今週": 0,
	"last week": 1, "letzte woche": 1, "semaine derniere": 1, "semana pasada": 1, "先週": 1,
}

// ordinal matches a day of the month such as "26.", "1er" or "26th". Its group is the number.
var ordinal = regexp.MustCompile(`^(\d{1,2})(?:\.|er|o|st|nd|rd|th)$`)

// inEnglish rewrites a date such as "26. dezember" or "26 de diciembre de 2026" with an English month
// and without connecting words. A single word is translated only from the given language, because
// Julio and Mai are also names.
func inEnglish(tokens []string, language string) string {
	var words []string
	for i, token := range tokens {
		if token == "de" && i > 0 && i < len(tokens)-1 {
			continue
		}
		if day := ordinal.FindStringSubmatch(token); day != nil && len(tokens) > 1 {
			token = day[1]
		}
		for code, list := range dateWords {
			if n := slices.Index(list, token); n >= 0 && (len(tokens) > 1 || code == language) {
				token = dateWords["en"][n]
			}
		}
		words = append(words, token)
	}
	return strings.Join(words, " ")
}
