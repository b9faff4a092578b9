package api

import (
	_ "embed"
	"encoding/json"
	"net/http"
	"reflect"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// descriptionsJSON is generated from the Go source of the API's types:
//
//	go test ./node/api -run TestDescriptions -rewrite
//
//go:embed descriptions.json
var descriptionsJSON []byte

// descriptions holds the documentation of Go types, which reflection cannot provide.
type descriptions struct {
	Comments map[string]string   // by "package.Type" or "package.Type.Field"
	Enums    map[string][]string // the constants of a string type, by "package.Type"
}

var described = sync.OnceValue(func() (d descriptions) {
	if err := json.Unmarshal(descriptionsJSON, &d); err != nil {
		panic(err) // the file is generated and tested
	}
	return d
})

// fieldEnums holds the allowed values of fields whose type does not define them, by
// "package.Type.Field". For a list, they are the values of its items.
var fieldEnums = map[string]any{
	"fax.TaskRequest.Action": taskActions,

	"fax.Layout.Resolution": fax.Resolutions(), "fax.Layout.Paper": fax.Papers(), "fax.Layout.Fit": fax.Fits(),
	"fax.Layout.Turn": fax.Turns(), "fax.Layout.Image": fax.Images(), "fax.Layout.Charset": fax.Charsets(),
	"api.Sending.Priority": fax.Priorities(), "api.Again.Priority": fax.Priorities(), "api.Change.Priority": fax.Priorities(),
	"api.Hook.Events": fax.ToldOutside, "fax.Destination.Events": fax.ToldOutside, "fax.DestinationEdit.Events": fax.ToldOutside,
}

// examples holds sample values for the OpenAPI document.
var examples = []any{
	Sending{To: []string{"+45 33 12 34 56"}, Uploads: []string{"up-01jnb4w6t8e2k7r9m3q5z0c1vd"}, Title: "Invoice 4711", Labels: []string{"invoice=4711"}},
	Again{To: "+45 33 12 34 57"},
	Change{Priority: "urgent"},
	Hands{Departments: []string{"wards"}},
	Hook{Address: "https://archive.example.org/faxes", Events: []fax.EventKind{fax.EventReceived}},
	fax.Layout{Resolution: "fine", Paper: "a4", Fit: "fit", Pages: "1-3,7"},
	fax.Cover{ToName: "Dr Meier", ToCompany: "North Clinic", Subject: "Referral", Comments: "Please confirm receipt."},
	fax.Entry{ID: "crm17", Name: "Laboratory", Numbers: []fax.Reachable{{Number: "+45 33 12 34 56", Kind: "fax"}}},
	Draft{To: []DraftRecipient{{Number: "+45 33 12 34 56"}}, Documents: []DraftDocument{{Upload: "up-01jnb4w6t8e2k7r9m3q5z0c1vd", Name: "letter.pdf"}}, Fields: map[string]string{"subject": "Referral"}},
	Saying{Text: "Entered in the patient's record."},
	TriageRequest{Action: "done", IDs: []string{"01jnb4x2c9f5h8s1p6r0y3d7we"}},
	fax.TaskRequest{Action: fax.ActionSend, Accounts: []string{"joel"}, Text: "Please check the dosage."},
	SplitRequest{ID: "01jnb4y7a3g6j9t2n5v8z1e4kf", Pages: []int{3, 4}},
	fax.Paper{Pages: []int{2, 3}, Destination: "records", Fields: map[string]string{"Patient": "2047713"}},
	RotationChange{Pages: []int{2}, Degrees: new(180)},
	Given{Rights: "send,assign"},
	PersonName{FullName: "Front desk"},
	Membership{Groups: []string{"clerks"}},
	Ward{Supervisors: []string{"ada"}, Members: []string{"joel"}, Numbers: []string{"+45 33 12 34 50"}},
	Recipients{Accounts: []string{"reception"}},
	fax.RoutingRule{Name: "laboratory", Place: 1, Callers: []string{"+45 33 12 34 56"}, Departments: []string{"wards"}},
	Reason{Why: "reassigned"},
	Value{Value: "off"},
	Redirection{Kind: fax.KindPrinter, Address: "south/hall"},
	Uploaded{ID: "up-01jnb4w6t8e2k7r9m3q5z0c1vd", Offset: 48213, Done: true},
	Problem{"urn:faxmesh:" + fax.NotFound.String(), http.StatusText(http.StatusNotFound), http.StatusNotFound, `there is no job "invoice-4711"`},
}

// genericName returns the qualified name of t without type arguments, such as "api.Page".
func genericName(t reflect.Type) string {
	name, _, _ := strings.Cut(t.String(), "[")
	return name
}

// annotate adds the documentation of the type t to its schema.
func annotate(schema object, t reflect.Type) object {
	if text := described().Comments[genericName(t)]; text != "" {
		schema["description"] = text
	}
	if values := described().Enums[t.String()]; values != nil {
		schema["enum"] = values
	}
	for _, example := range examples {
		if reflect.TypeOf(example) == t {
			schema["examples"] = []any{example}
		}
	}
	return schema
}

// describeWebhooks returns the OpenAPI description of the requests that webhooks and destinations receive.
func describeWebhooks(s schemas) object {
	header := func(name, text string) object {
		return object{"name": name, "in": "header", "required": true, "description": text, "schema": object{"type": "string"}}
	}
	request := func(id, summary string, body any, responses object) object {
		return object{"post": object{
			"operationId": id,
			"summary":     summary + ", signed according to Standard Webhooks 1.0.",
			"security":    []object{},
			"parameters": []object{
				header("Webhook-Id", "identifies the event across retries"),
				header("Webhook-Timestamp", "time of this attempt, in seconds since 1970 UTC"),
				header("Webhook-Signature", "signatures, separated by spaces; one must be valid"),
			},
			"requestBody": object{"required": true, "content": s.content(body)},
			"responses":   responses,
		}}
	}
	return object{
		"event": request("receiveEvent", "An event about a fax or an alarm", fax.WebhookMessage{}, object{
			"2XX":     object{"description": "The event is delivered."},
			"410":     object{"description": "The event is not retried."},
			"default": object{"description": "The event is retried for three days. Retry-After is honoured."},
		}),
		"filed": request("receivePaper", "A paper for a destination", fax.FiledMessage{}, object{
			"2XX":     object{"description": "The paper is delivered."},
			"4XX":     object{"description": "The paper is refused, and the body says why. 401, 403, 408, 425 and 429 are retried."},
			"default": object{"description": "The paper is retried for three days."},
		}),
	}
}
