package web

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// settingLabels holds the display names of the cluster settings.
var settingLabels = map[string]string{
	"activity-archive-after": msg("Age at which activity is archived"),
	"activity-retention":     msg("Retention of the activity record"),
	"alarm-delay":            msg("Delay of alarms"),
	"alarm-delivery-age":     msg("Alarm for a waiting delivery"),
	"alarm-queue-age":        msg("Alarm for a waiting fax"),
	"alarm-webhook-age":      msg("Alarm for a waiting webhook"),
	"call-own-numbers":       msg("Own numbers that are dialled"),
	"lines-for-receiving":    msg("Lines reserved for receiving"),
	"mail-groups":            msg("Groups that get their faxes by mail"),
	"may-have-arrived":       msg("Faxes that may have arrived"),
	"near-numbers":           msg("Numbers similar to known ones"),
	"new-numbers":            msg("Numbers never faxed before"),
	"other-station":          msg("A different fax machine answers"),
	"redial-busy":            msg("Redial delays when busy"),
	"redial-busy-most":       msg("Attempts when busy"),
	"redial-cut":             msg("Redial delays after a dropped call"),
	"redial-cut-most":        msg("Attempts after a dropped call"),
	"redial-not-called":      msg("Redial delays when dialling fails"),
	"redial-not-called-most": msg("Attempts when dialling fails"),
	"redial-refused":         msg("Redial delays after a refusal"),
	"redial-refused-most":    msg("Attempts after a refusal"),
	"redial-unanswered":      msg("Redial delays without an answer"),
	"redial-unanswered-most": msg("Attempts without an answer"),
	"rejected-page-most":     msg("Attempts for a rejected page"),
	"separate-calls":         msg("Numbers with one call per fax"),
	"shared-calls":           msg("Numbers with shared calls"),
	"sign-on-departments":    msg("Departments from the directory"),
	"sign-on-groups":         msg("Groups from the directory"),
	"browser-idle-limit":     msg("Idle timeout in the browser"),
	"sign-on-max-age":        msg("Access without a new single sign-on"),
	"sign-on-offline":        msg("Sign-in while the directory is unreachable"),
	"tell-supervisors-after": msg("Delay before supervisors are notified"),
	"totp-groups":            msg("Groups that need a one-time code"),
	"totp-without-quorum":    msg("One-time codes at a disconnected server"),
	"whole-documents":        msg("Consent for incomplete documents"),
}

// timeUnits lists the units of the durations in settings.
var timeUnits = []struct{ symbol, name, count string }{
	{"s", msg("Seconds#unit"), msg("%d second|%d seconds")},
	{"m", msg("Minutes#unit"), msg("%d minute|%d minutes")},
	{"h", msg("Hours#unit"), msg("%d hour|%d hours")},
	{"d", msg("Days#unit"), msg("%d day|%d days")},
}

var (
	oneDuration = regexp.MustCompile(`^(\d+)([smhd])$`)
	durations   = regexp.MustCompile(`^\d+[smhd]( \d+[smhd])*$`)
)

// settingChoices holds the values of the settings that are a choice.
var settingChoices = map[string]string{
	"may-have-arrived": "ask again", "near-numbers": "warn twice off", "new-numbers": "free twice book shared",
	"other-station": "hold warn off", "totp-without-quorum": "on off", "whole-documents": "on off",
}

// valueWords holds the plain words for the values in settingChoices.
var valueWords = map[string]string{
	"ask": msg("ask the sender"), "hold": msg("ask the sender"), "again": msg("send again#value"), "warn": msg("show a warning"),
	"twice": msg("type twice"), "free": msg("allowed#value"), "book": msg("only from an address book"),
	"shared": msg("only from a shared address book"), "on": msg("on#value"), "off": msg("off#value"),
}

// zeroWords holds the plain words for a duration of zero, by the phrase in a setting's description.
var zeroWords = map[string]string{"0s keeps them forever": msg("forever#value"), "0s means never": msg("never"), "0s means no limit": msg("no limit#value")}

// settingValue returns the value of a cluster setting in plain words.
func (r *request) settingValue(s fax.ClusterSetting) string {
	for phrase, words := range zeroWords {
		if s.Value == "0s" && strings.Contains(s.Meaning, phrase) {
			return r.T(words)
		}
	}
	if words := valueWords[s.Value]; words != "" && settingChoices[s.Name] != "" {
		return r.T(words)
	}
	if s.Value == "none" || s.Value == "" {
		return r.T("none#value")
	}
	if !durations.MatchString(s.Default) || !durations.MatchString(s.Value) {
		return s.Value
	}
	all := strings.Fields(s.Value)
	for i, text := range all {
		for _, unit := range timeUnits {
			if digits, ok := strings.CutSuffix(text, unit.symbol); ok {
				n, _ := strconv.Atoi(digits)
				all[i] = r.T(unit.count, n)
			}
		}
	}
	return strings.Join(all, ", ")
}

// settingGroup is a heading of the page "Cluster settings", with the beginnings of the names below it.
type settingGroup struct{ title, prefixes string }

// settingGroups lists the headings in order. A setting belongs to the first that matches, or else to the last.
var settingGroups = []settingGroup{
	{msg("Common settings"), "new-numbers near-numbers other-station whole-documents mail-groups totp-groups tell-supervisors activity-retention"},
	{msg("Alarms"), "alarm-"},
	{msg("Sign-in#menu"), "sign-on- totp-"},
	{msg("Redialling"), "redial- rejected- may-have-arrived"},
	{msg("More settings"), ""},
}

func settingGroupOf(name string) int {
	for i, g := range settingGroups {
		if slices.ContainsFunc(strings.Fields(g.prefixes), func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			return i
		}
	}
	return len(settingGroups) - 1
}

func (r *panelRequest) settingSections() (all []section, err error) {
	for _, g := range settingGroups {
		all = append(all, section{Title: g.title, Columns: []string{msg("Setting"), msg("Value"), msg("Set by")}})
	}
	list, err := r.visit.ClusterSettings(r.Context())
	for _, x := range list {
		if settings.Superseded(x.Name) && x.By == "" && x.Value == x.Default {
			continue
		}
		s := &all[settingGroupOf(x.Name)]
		row := tableRow{
			Cells: []string{r.T(cmp.Or(settingLabels[x.Name], x.Name)), r.settingValue(x), cmp.Or(r.fullName(x.By), r.T("Default#setting"))},
			Note:  strings.ReplaceAll(r.Sentence(x.Meaning), "`", ""),
			Edit:  url.Values{"name": {x.Name}, "value": {x.Value}},
		}
		if duration := oneDuration.FindStringSubmatch(x.Value); duration != nil && oneDuration.MatchString(x.Default) {
			row.Edit["value"], row.Edit["unit"] = duration[1:2], duration[2:]
		}
		if row.Key() == r.URL.Query().Get("edit") || x.Name == r.PostFormValue("name") {
			s.Form = r.settingForm(x, row)
		}
		if x.By != "" {
			row.Button = &button{Label: msg("Reset"), Action: "reset", Values: url.Values{"name": {x.Name}}}
		}
		s.Rows = append(s.Rows, row)
	}
	return all, err
}

// settingForm returns the form that edits x, which row shows.
func (r *request) settingForm(x fax.ClusterSetting, row tableRow) *panelForm {
	inputs := []input{{Name: "name", Label: msg("Setting"), Key: true}, {Name: "value", Label: msg("Value"), Hint: row.Note, Required: true}}
	switch value := &inputs[1]; {
	case row.Edit.Has("unit"):
		value.Type = "number"
		unit := input{Name: "unit", Label: msg("Unit"), Type: "select"}
		for _, u := range timeUnits {
			unit.Options = append(unit.Options, option{u.symbol, r.T(u.name)})
		}
		inputs = append(inputs, unit)
	case durations.MatchString(x.Default):
		value.Hint = msg("Write s for seconds, m for minutes and h for hours, as in 30s 5m 1h.")
	case settingChoices[x.Name] != "":
		value.Type = "select"
		for word := range strings.FieldsSeq(settingChoices[x.Name]) {
			value.Options = append(value.Options, option{word, r.T(valueWords[word]) + " (" + word + ")"})
		}
	}
	return &panelForm{Action: "set", Button: msg("Save"), OnlyEdits: true, Inputs: inputs}
}
