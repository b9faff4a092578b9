package demo

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	recordsPort   = 7470 // preferred
	patientNumber = "Patient number"
	maxPaperSize  = 64 << 20

	referredPatient = "2047713" // of the urgent referral
)

// patients holds the patients of papers.ps, and a namesake of the one who is referred.
var patients = []fax.FoundPerson{
	{Number: "1936602", Name: "Kowalczyk", Given: "Tomasz", Born: "1982-05-14"},
	{Number: "2047713", Name: "Kowalczyk", Given: "Tomasz", Born: "1949-08-09"},
	{Number: "3158824", Name: "Mueller", Given: "Greta", Born: "1961-03-24"},
	{Number: "4269935", Name: "Adeyemi", Given: "Samuel", Born: "1987-01-30"},
	{Number: "5370046", Name: "Whitfield", Given: "Daniel", Born: "1978-11-02"},
}

// patientName returns the name and date of birth of a patient, or "" for an unknown number.
func patientName(number string) string {
	for _, p := range patients {
		if p.Number == number {
			return p.FullName() + ", born " + p.Born
		}
	}
	return ""
}

// recordsSystem simulates a hospital's archive. It answers lookups as a SQL gateway does, receives papers as a
// webhook, and keeps them in memory.
type recordsSystem struct {
	url string

	mu     sync.Mutex
	papers []fax.FiledPaper // newest first
}

// openRecords serves the records system until the demo ends.
func (s *env) openRecords() error {
	addr, err := freeAddr(recordsPort)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	s.records.url = "http://" + addr
	server := &http.Server{Handler: s.records.handler(s.connectedURL), ReadHeaderTimeout: time.Minute}
	context.AfterFunc(s.ctx, func() { server.Close() })
	s.work.Go(func() { _ = server.Serve(listener) }) // ends with ErrServerClosed
	return nil
}

func (rs *recordsSystem) destination() fax.FilingDestination {
	return fax.FilingDestination{
		Name:        "Patient records",
		Kind:        fax.KindWebhook,
		Address:     rs.url + "/papers",
		Departments: []string{department},
		Fields: []fax.FilingField{
			{Name: patientNumber, Pattern: "[0-9]{7}", Example: "1234567"},
			{Name: "Kind of paper", Choices: []string{"Laboratory report", "Referral", "Prescription", "Letter"}},
		},
	}
}

func (rs *recordsSystem) lookup() fax.FilingLookup {
	return fax.FilingLookup{
		Destination: rs.destination().Name,
		URL:         rs.url + "/patients?number={number}&born={born}&name={name}",
		Fill:        []string{patientNumber + "=" + fax.ColumnNumber},
	}
}

// findPatients responds with the patients that have the number, the date of birth or the start of the name.
func findPatients(w http.ResponseWriter, r *http.Request) {
	found, name := []fax.FoundPerson{}, fax.Fold(r.FormValue("name"))
	for _, p := range patients {
		if p.Number == r.FormValue("number") || p.Born == r.FormValue("born") || name != "" && strings.HasPrefix(fax.Fold(p.Name), name) {
			found = append(found, p)
		}
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(found) // the server may be gone
}

func (rs *recordsSystem) handler(back func() string) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /papers", rs.receive)
	mux.HandleFunc("GET /patients", findPatients)
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		names := map[string]string{}
		for _, p := range patients {
			names[p.Number] = patientName(p.Number)
		}
		page := map[string]any{"Patients": names, "Papers": rs.list(), "Back": back()}
		_ = panelTemplate().ExecuteTemplate(w, "records", page) // the browser may be gone
	})
	mux.HandleFunc("GET /papers/{document}", func(w http.ResponseWriter, r *http.Request) {
		for _, p := range rs.list() {
			if p.Document == r.PathValue("document") {
				w.Header().Set("Content-Type", "application/pdf")
				_, _ = w.Write(p.PDF)
				return
			}
		}
		http.NotFound(w, r)
	})
	return http.NewCrossOriginProtection().Handler(mux)
}

func (rs *recordsSystem) list() []fax.FiledPaper {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	return slices.Clone(rs.papers)
}

// receive stores a paper once, or refuses it. A real receiver would also verify the signature.
func (rs *recordsSystem) receive(w http.ResponseWriter, r *http.Request) {
	var message struct{ Data fax.FiledPaper }
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxPaperSize)).Decode(&message); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	paper := message.Data
	number := paper.Fields[patientNumber]
	if patientName(number) == "" && !(paper.Test && number == "TEST") {
		http.Error(w, "No patient has the number "+number+".", http.StatusUnprocessableEntity)
		return
	}
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if !slices.ContainsFunc(rs.papers, func(p fax.FiledPaper) bool { return p.Document == paper.Document }) {
		rs.papers = slices.Insert(rs.papers, 0, paper)
	}
}
