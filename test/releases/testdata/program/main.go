// Program is a customer's Go program. It must compile against both releases, and prints its result as JSON.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func main() {
	result, failure := run(context.Background(), os.Args[1], os.Args[2:])
	if failure != nil {
		result = map[string]any{"error": fax.KindOf(failure)}
	}
	if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
		log.Fatal(err)
	}
	if failure != nil {
		log.Fatal(failure)
	}
}

func run(ctx context.Context, command string, args []string) (any, error) {
	c, err := clientlib.Dial(ctx, []string{os.Getenv("FAXMESH_SERVER")}, clientlib.Options{OnFirstUse: func(string) error { return nil }})
	if err != nil {
		return nil, err
	}
	defer c.Close()
	if _, err := c.LoginByToken(ctx, os.Getenv("FAXMESH_TOKEN")); err != nil {
		return nil, err
	}
	switch command {
	case "search":
		return pages(ctx, c, fax.Query{Words: strings.Join(args, " ")}, false)
	case "todo", "finish-all":
		return pages(ctx, c, fax.Query{ToDo: true}, command == "finish-all")
	case "inbox":
		return c.InboxOf(ctx, args[0], 0)
	case "counts":
		return c.Counts(ctx)
	case "assign":
		return "assigned", c.Assign(ctx, args[0], args[1:])
	case "comment":
		return "commented", c.Comment(ctx, args[0], args[1])
	case "triage":
		return c.Triage(ctx, fax.Action(args[0]), args[1:])
	case "send":
		job, err := c.Submit(ctx, fax.Order{Number: args[0], Title: "Letter"}, strings.NewReader("A letter\n"), -1, nil)
		if err != nil {
			return nil, err
		}
		return c.Wait(ctx, job.ID)
	}
	return nil, fmt.Errorf("unknown command %s", command)
}

// pages lists the IDs of the faxes that q finds, two at a time. With finish, it marks each as done.
func pages(ctx context.Context, c *clientlib.Client, q fax.Query, finish bool) (ids []string, err error) {
	const maxFaxes = 40 // ends a list that repeats itself
	for q.Limit = 2; len(ids) < maxFaxes; {
		page, err := c.SearchFaxes(ctx, q)
		if err != nil || len(page) == 0 {
			return ids, err
		}
		for _, item := range page {
			q.After = item.Place()
			ids = append(ids, q.After.ID)
		}
		if finish {
			if _, err := c.Triage(ctx, fax.ActionDone, ids[len(ids)-len(page):]); err != nil {
				return nil, err
			}
		}
	}
	return ids, nil
}
