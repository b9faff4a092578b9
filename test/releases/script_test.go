//go:build linux

package releases

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// day is one run of the script.
type day struct {
	cluster
	clients  string // directory of faxmesh and testdata/program
	people   map[string]*person
	vars     map[string]string
	faxes    []string // the variables that hold the faxes of the current story
	webhooks map[string]*webhook

	steps     []step
	schemas   schemas
	surprises []string // steps that failed without "!", or succeeded with it
}

type person struct {
	token  string
	cursor string // of the events
}

type step struct {
	name   string
	result object
}

func runDay(t *testing.T, servers, clients string) *day {
	d := &day{
		cluster:  startCluster(t, servers),
		clients:  clients,
		people:   map[string]*person{},
		webhooks: map[string]*webhook{},
	}
	d.vars = map[string]string{
		"busy":     busyNumber,
		"unknown":  unknownNumber,
		"manual":   "/docs",
		"later":    fmt.Sprint(time.Now().Add(24 * time.Hour).UnixMilli()),
		"today":    time.Now().UTC().Format(time.DateOnly),
		"nextweek": time.Now().UTC().AddDate(0, 0, 7).Format(time.DateOnly),
	}
	d.logIn("admin")
	d.schemas = field(d.get("/openapi.json"), "components", "schemas").(object)
	d.await("both lines are free", func() bool { return strings.Count(encode(d.get("/nodes")), `"state":"free"`) == 2 })
	files, err := os.ReadDir("testdata/day")
	must(t, err)
	selected, err := regexp.Compile(*stories)
	must(t, err)
	for i, file := range files {
		if i == 0 || selected.MatchString(file.Name()) {
			d.runStory(file.Name())
		}
	}
	return d
}

func (d *day) runStory(file string) {
	var lastAction string
	for _, line := range append(readLines(d.t, filepath.Join("testdata/day", file)), "look") {
		name := file + ": " + line
		if line == "look" {
			name += " after " + lastAction
		}
		lastAction = line
		line, refused := strings.CutPrefix(line, "! ")
		r := d.runLine(d.split(line))
		if r.failed != refused {
			d.surprises = append(d.surprises, fmt.Sprintf("%s: %s %s", name, encode(r.values), r.message))
		}
		d.awaitDeliveries() // a webhook gets the fax as it is at the time of delivery
		d.steps = append(d.steps, step{name, d.normalize("", r.values).(object)})
	}
	d.deleteFaxes()
}

var wordPattern = regexp.MustCompile(`'[^']*'|\S+`)

// split returns the words of a line, with the variables expanded.
func (d *day) split(line string) (words []string) {
	for _, word := range wordPattern.FindAllString(line, -1) {
		words = append(words, os.Expand(strings.Trim(word, "'"), func(name string) string {
			value, ok := d.vars[name]
			if !ok {
				d.t.Fatalf("%s: $%s is not set", line, name)
			}
			return value
		}))
	}
	return words
}

func (d *day) runLine(words []string) result {
	switch words[0] {
	case "person":
		r := d.require(d.run("admin", "faxmesh", append([]string{"admin", "account", "add", "--password-file", "pw"}, words[1:]...)...))
		d.logIn(words[1])
		return r
	case "receive":
		return d.receive(words[1], words[2], words[3:])
	case "listen":
		d.listen(words[1], words[2:])
		return result{}
	case "await":
		d.await(words[2]+" has "+words[3], func() bool {
			return strings.Contains(encode(d.request(words[1], "GET", words[2], "").json()), words[3])
		})
		return result{}
	case "look":
		return d.look()
	}
	who, verb, args := words[0], words[1], words[2:]
	switch verb {
	case "=":
		return d.store(words[0], d.runLine(args))
	case "faxmesh", "program":
		return d.run(who, verb, args...)
	case "pages":
		return d.pages(who, args)
	case "web":
		return d.browse(who, args[0], strings.Join(args[1:], "&"))
	default:
		return d.request(who, verb, args[0], strings.Join(args[1:], " "))
	}
}

// store sets a variable to the secret or the fax ID in r, which may be a list of one fax or filing.
func (d *day) store(name string, r result) result {
	item := r.json()
	if len(list(item)) == 1 {
		item = list(item)[0]
	}
	secret := cmp.Or(text(item, "secret"), r.secret)
	filedFax, _ := field(item, "fax").(string) // a filing's own ID is that of its delivery
	d.vars[name] = cmp.Or(secret, filedFax, text(faxOf(item), "id"), "no-"+name)
	if secret == "" {
		d.faxes = append(d.faxes, name)
	}
	return r
}

func (d *day) logIn(name string) {
	p := &person{}
	d.people[name] = p
	scopes := "send,status,inbox,view,assign,delete,books"
	if name == "admin" {
		scopes += ",admin"
	}
	d.require(d.run(name, "faxmesh", "login", name+"@"+d.north+":7488", "--password-file", "pw"))
	p.token = text(d.require(d.run(name, "faxmesh", "token", "create", "--name", "script", "--scope", scopes, "--json")).json(), "secret")
	d.newEvents(name)
}

// receive sends a fax to one of the cluster's numbers, and waits until it has been filed.
func (d *day) receive(name, number string, flags []string) result {
	before := idsOf(list(d.get("/faxes/received?all=1"), "items"))
	sent := d.require(d.run("sender", "faxmesh", append([]string{"send", number, "letter.txt", "--yes", "--wait", "--json"}, flags...)...))
	d.store(name+"_sent", sent)
	var arrived []any
	d.await(name+" has arrived", func() bool {
		arrived = slices.DeleteFunc(list(d.get("/faxes/received?all=1"), "items"), func(f any) bool { return slices.Contains(before, idOf(f)) })
		return len(arrived) > 0
	})
	return d.store(name, result{values: object{"json": arrived[0]}})
}

// deleteFaxes ends a story.
func (d *day) deleteFaxes() {
	for _, name := range d.faxes {
		r := d.request("admin", "DELETE", "/faxes/"+d.vars[name]+"?all=1", "")
		if r.values["status"] != 404 {
			d.require(r)
		}
		delete(d.vars, name)
	}
	d.faxes = nil
	d.awaitDeliveries()
	d.look() // discards the events of the deletion
}

// require ends the day if a step has failed on which the others depend.
func (d *day) require(r result) result {
	d.t.Helper()
	if r.failed {
		d.t.Fatalf("after %d steps: %s %s\n%s", len(d.steps), encode(r.values), r.message, strings.Join(d.surprises, "\n"))
	}
	return r
}
