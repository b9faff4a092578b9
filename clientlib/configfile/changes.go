package configfile

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxKept limits the unlisted entries that Rehearse reports. It counts the others.
const maxKept = 100

// Read returns the configuration of c, in the stable order in which the cluster lists it.
func Read(ctx context.Context, c Cluster) (f File, err error) {
	f, err = readFor(ctx, c, nil)
	for _, s := range []*section{destinationsSection, lookupsSection} {
		if len(f[s.name]) == 0 { // earlier releases can then read the file
			delete(f, s.name)
		}
	}
	return f, err
}

// readFor is like Read, but keeps empty sections, and includes the webhooks if wanted has that section.
func readFor(ctx context.Context, c Cluster, wanted File) (f File, err error) {
	f = File{}
	for _, s := range sections {
		if _, present := wanted[s.name]; s.name == webhooks && !present {
			continue
		}
		f[s.name], err = s.list(ctx, c)
		if (s == nodeSettingsSection || s == destinationsSection || s == lookupsSection) && fax.KindOf(err) == fax.Unsupported {
			delete(f, s.name) // an older node
		} else if err != nil {
			return nil, fmt.Errorf("read %s: %w", s.name, err)
		}
	}
	return f, nil
}

// Rehearse applies f to scratch, a disposable copy of a cluster, and returns the resulting changes
// with their values as the cluster stores them. Without prune, entries and department members that
// f does not list stay, and are returned with the action keep.
func Rehearse(ctx context.Context, scratch Cluster, f File, n Names, prune bool) (changes []fax.ConfigurationChange, err error) {
	if n.Site != nil {
		f.renameSites(n.Site)
	}
	before, err := readFor(ctx, scratch, f)
	if err != nil {
		return nil, err
	}
	// The second pass finds the entries that refer to something that the first has removed.
	after, kept := before, []fax.ConfigurationChange(nil)
	for range 2 {
		var target File
		if target, kept, err = merge(after, f, n, prune); err != nil {
			return nil, err
		}
		rest, err := rehearseNodeSettings(ctx, scratch, f, diff(after, target, n))
		if err != nil {
			return nil, err
		}
		if _, err := Apply(ctx, scratch, rest); err != nil {
			return nil, err
		}
		if after, err = readFor(ctx, scratch, f); err != nil {
			return nil, err
		}
	}
	if err := checkSecrets(f, after, n); err != nil {
		return nil, err
	}
	changes = diff(before, after, n)
	for _, c := range changes {
		if _, present := f[c.Section]; prune && !present {
			return nil, fax.Errorf(fax.Invalid, "pruning would also %s, but the file has no section %s; add that section as it should be afterwards", c.Title(), c.Section)
		}
	}
	if len(kept) > maxKept {
		kept[maxKept-1].Omitted, kept = len(kept)-maxKept, kept[:maxKept]
	}
	return append(changes, kept...), nil
}

// renameSites updates a file that was written before a site was renamed.
func (f File) renameSites(name func(string) string) {
	for _, entries := range f {
		for _, e := range entries {
			switch v := e.value.(type) {
			case *nodeSetting:
				v.Site = name(v.Site)
			case *fax.PolicyRule:
				v.Site = name(v.Site)
			case *fax.PlanRule:
				v.Site, v.Inside = name(v.Site), name(v.Inside)
			}
		}
	}
}

// key identifies an entry. The cluster stores names with composed accents, however a file spells them.
func (s *section) key(e entry, n Names) string { return fax.Fold(norm.NFC.String(s.id(e.value, n))) }

func (s *section) index(entries []entry, n Names) (keys []string, byKey map[string]entry) {
	byKey = map[string]entry{}
	for _, e := range entries {
		key := s.key(e, n)
		keys, byKey[key] = append(keys, key), e
	}
	return keys, byKey
}

// merge returns the configuration that results from applying f to current. Unlisted rules keep
// their positions; a new rule precedes the existing rule that follows it in f, or else comes last.
func merge(current, f File, n Names, prune bool) (target File, kept []fax.ConfigurationChange, err error) {
	target = File{}
	for _, s := range sections {
		wanted, present := f[s.name]
		if !present {
			continue
		}
		keep := func(e entry, text string) {
			kept = append(kept, fax.ConfigurationChange{Action: fax.ActionKeep, Section: s.name, Name: s.id(e.value, n), Before: text})
		}
		keys, stored := s.index(current[s.name], n)
		lines := map[string]int{}
		wanted = slices.Clone(wanted)
		for i, e := range wanted {
			key := s.key(e, n)
			if lines[key] != 0 {
				return nil, nil, errorAt(e.line, "this entry of %s repeats the one on line %d", s.name, lines[key])
			}
			lines[key] = e.line
			if old, ok := stored[key].value.(*fax.Department); ok {
				d := *e.value.(*fax.Department)
				listed := slices.Concat(d.Members, d.Supervisors)
				members, supervisors := without(old.Members, listed), without(old.Supervisors, listed)
				if mapped := d.DirectoryGroup+d.SupervisorGroup != ""; mapped || !prune {
					d.Members, d.Supervisors = slices.Concat(d.Members, members), slices.Concat(d.Supervisors, supervisors)
					if wanted[i].value = &d; !mapped && len(members)+len(supervisors) > 0 {
						keep(e, s.encode(&fax.Department{Name: old.Name, Members: members, Supervisors: supervisors}))
					}
				}
			}
		}
		var merged []entry
		for i, e := range current[s.name] {
			if lines[keys[i]] == 0 && !prune {
				merged = append(merged, e)
				keep(e, s.encode(e.value))
			} else if lines[keys[i]] != 0 {
				next := 1 + slices.IndexFunc(wanted, func(w entry) bool { return stored[s.key(w, n)].value != nil })
				merged, wanted = append(merged, wanted[:next]...), wanted[next:]
			}
		}
		target[s.name] = append(merged, wanted...)
	}
	return target, kept, nil
}

// diff returns the changes that turn current into target, in the order in which to make them.
// Removals come last, so that no fax misses both an old rule and its replacement.
func diff(current, target File, n Names) []fax.ConfigurationChange {
	var changes, removals []fax.ConfigurationChange
	released := releasedEntrances(current, target, n)
	for _, s := range sections {
		wanted, present := target[s.name]
		if !present {
			continue
		}
		if s.name == "retention" { // the cluster's rule last: it must not briefly cover a department's faxes
			wanted = slices.SortedFunc(slices.Values(wanted), func(a, b entry) int { return strings.Compare(s.key(b, n), s.key(a, n)) })
		}
		order, stored := s.index(current[s.name], n)
		keys, stays := s.index(wanted, n)
		for i, key := range order {
			if e := current[s.name][i]; stays[key].value == nil {
				removals = append(removals, fax.ConfigurationChange{Action: fax.ActionRemove, Section: s.name, Name: s.id(e.value, n), Before: s.encode(e.value)})
			}
		}
		at := 0 // index in order of the next entry
		for i, e := range wanted {
			c := fax.ConfigurationChange{Action: fax.ActionAdd, Section: s.name, Name: s.id(e.value, n), After: s.encode(e.value), Line: e.line}
			if old := stored[keys[i]].value; old != nil {
				c.Action, c.Before = fax.ActionChange, s.encode(old)
			}
			if d, ok := e.value.(*fax.Department); ok {
				c.Takes = released.takenBy(d, n)
			}
			if s.move != nil {
				for at < len(order) && stays[order[at]].value == nil {
					at++
				}
				if at == len(order) || order[at] != keys[i] {
					order = slices.Insert(slices.DeleteFunc(order, func(k string) bool { return k == keys[i] }), at, keys[i])
					c.Place = at + 1
				}
				at++
			}
			if c.Before == c.After && c.Place != 0 {
				c.Action = fax.ActionMove
			}
			if c.Before != c.After || c.Place != 0 {
				changes = append(changes, c)
			}
		}
	}
	slices.Reverse(removals)
	return append(changes, removals...)
}

// Apply makes the changes, and returns how many it has completed. Changes with new secrets need
// ApplyNodeSettings first.
func Apply(ctx context.Context, c Cluster, changes []fax.ConfigurationChange) (done int, err error) {
	var moving []*fax.Department
	for _, change := range changes {
		donors, err := donorsOf(change)
		if err != nil {
			return 0, explain(change, err)
		}
		moving = append(moving, donors...)
	}
	_, rest, err := ApplyNodeSettings(ctx, c, changes, nil)
	if err != nil {
		return 0, err
	}
	done, changes = len(changes)-len(rest), rest
	// A policy rule may be valid only after a later one, as with the two ends of a port range.
	// A number that moves between a person and a department is free only after its removal.
	// A field for the number can go only after its lookup has changed.
	for len(changes) > 0 {
		var postponed []fax.ConfigurationChange
		var refusal error
		for _, change := range changes {
			switch err := applyOne(ctx, c, change, moving); {
			case err == nil:
				done++
			case change.Section == "policy" && fax.KindOf(err) == fax.Invalid,
				change.Section == destinationsSection.name && fax.KindOf(err) == fax.Conflict,
				(change.Section == "routes" || change.Section == "departments" && change.Takes == "") && fax.KindOf(err) == fax.Conflict:
				postponed, refusal = append(postponed, change), cmp.Or(refusal, explain(change, err))
			default:
				return done, explain(change, err)
			}
		}
		if len(postponed) == len(changes) {
			return done, refusal
		}
		changes = postponed
	}
	return done, nil
}

func applyOne(ctx context.Context, c Cluster, change fax.ConfigurationChange, moving []*fax.Department) error {
	before, after, err := decodeChange(change)
	if old, ok := before.(*fax.Department); ok {
		leaveToTakers(old, moving)
	}
	switch s := sectionNamed(change.Section); {
	case err != nil:
		return err
	case change.Action == fax.ActionMove:
		return s.move(c, ctx, change.Name, change.Place)
	case change.Takes != "":
		return takeOver(ctx, c, change, func(ctx context.Context) error { return s.write(ctx, c, before, after, 0) })
	default:
		return s.write(ctx, c, before, after, change.Place)
	}
}

func decodeChange(c fax.ConfigurationChange) (before, after any, err error) {
	var values [2]any
	for i, text := range []string{c.Before, c.After} {
		if text == "" {
			continue
		}
		f, err := Parse([]byte(c.Section + ":\n- " + strings.ReplaceAll(text, "\n", "\n  ")))
		if err != nil || len(f[c.Section]) != 1 {
			return nil, nil, fax.Errorf(fax.Unsupported, "this client cannot read the entry (%v); upgrade it", err)
		}
		values[i] = f[c.Section][0].value
	}
	return values[0], values[1], nil
}

// AddedAccounts returns the accounts that a change adds to a department, rule or route.
func AddedAccounts(c fax.ConfigurationChange) []string {
	accounts := func(entry any) []string {
		switch e := entry.(type) {
		case *fax.Department:
			return slices.Concat(e.Members, e.Supervisors)
		case *fax.RoutingRule:
			return without(append(e.Accounts, e.ForwardAs), []string{""})
		case *fax.Route:
			return e.Accounts
		}
		return nil
	}
	before, after, _ := decodeChange(c) // Apply reports the error
	return without(accounts(after), accounts(before))
}

// explain adds the entry and its line to err.
func explain(c fax.ConfigurationChange, err error) error {
	where := c.Title()
	if c.Line != 0 {
		where = fmt.Sprintf("line %d: %s", c.Line, where)
	}
	return fax.Errorf(fax.KindOf(err), "%s: %v", where, err)
}
