package web

import (
	"net/url"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const destinationsPath = "/admin/destinations"

var destinationsPanel = panel{
	Path:     destinationsPath,
	Title:    msg("Destinations"),
	about:    msg("A destination is a records system into which people file received faxes."),
	sections: (*panelRequest).destinationList,
	actions: map[string]panelAction{
		"add": {run: (*panelRequest).addDestination},
		"remove": {func(r *panelRequest) error {
			return r.visit.DropFilingDestination(r.Context(), r.field("name"))
		}, msg("Removed.")},
	},
}

func (r *panelRequest) destinationList() ([]section, error) {
	all, err := r.visit.FilingDestinations(r.Context())
	if err != nil {
		return nil, err
	}
	list := section{Columns: []string{msg("Name"), msg("Kind"), msg("Address"), msg("Who may file here")}}
	for _, d := range all {
		users := strings.Join(d.Departments, ", ")
		if d.Everybody {
			users = r.T("Everybody but visitors")
		}
		list.Rows = append(list.Rows, tableRow{
			Cells:  []string{d.Name, r.deliveryOption(d.Kind).Text, d.Address, users},
			Link:   destinationPath + url.PathEscape(d.Name),
			Remove: removalAddress(fax.ObjectDestination, d.Name),
		})
	}
	kinds := input{Name: "kind", Label: msg("Kind"), Type: "select"}
	for _, kind := range []string{fax.KindFolder, fax.KindMail, fax.KindWebhook, fax.KindHL7} {
		kinds.Options = append(kinds.Options, r.deliveryOption(kind))
	}
	common, err := r.destinationInputs()
	inputs := append([]input{{Name: "name", Label: msg("Name"), Required: true}, kinds}, common...)
	return []section{list, {Title: msg("Add a destination"), Form: &panelForm{Action: "add", Button: msg("Add"), Inputs: inputs}}}, err
}

// destinationInputs returns the inputs that every kind of destination needs from the start.
func (r *panelRequest) destinationInputs() ([]input, error) {
	departments, err := r.visit.Departments(r.Context())
	users := input{Name: "department", Label: msg("Who may file here"), Type: "checkboxes"}
	for _, d := range departments {
		users.Options = append(users.Options, option{d.Name, d.Name})
	}
	folders, _ := r.visit.FolderNames(r.Context()) // only suggestions
	hint := msg("The NAME of a [FOLDERn] section in a server's file, a mail address, a URL, or the HOST:PORT of an HL7 receiver.")
	return []input{
		{Name: "address", Label: msg("Address"), Hint: hint, Options: optionsOf(folders...), Required: true},
		users,
		{Name: "everybody", Label: msg("Everybody but visitors"), Type: "checkbox"},
	}, err
}

func (r *panelRequest) addDestination() error {
	c := r.postedDestination(fax.FilingDestination{Name: r.field("name"), Kind: r.field("kind")})
	if err := r.putDestination(c); err != nil {
		return err
	}
	p, err := r.destinationPanel(c.Name)
	r.next = p
	return err
}

// postedDestination returns d with the settings of the posted form.
func (r *panelRequest) postedDestination(d fax.FilingDestination) fax.FilingDestinationChange {
	d.Address = r.field("address")
	d.Departments = r.PostForm["department"]
	d.Everybody = r.field("everybody") != ""
	d.FileName = r.field("file-name")
	d.Sidecar = r.field("sidecar") != ""
	if ticked := r.field("tls") != ""; ticked != d.UsesTLS() { // a box that was never ticked is no choice of clear text
		d.TLS = &ticked
	}
	d.CA = fieldText(r.PostForm, "authority")
	d.Constants = r.fieldLines("constants")
	return fax.FilingDestinationChange{FilingDestination: d, Header: r.postedHeader()}
}

// postedHeader returns the authorization header of the posted form, "" to remove the stored one, or nil to keep that.
func (r *panelRequest) postedHeader() *string {
	if r.field("header") == "" && r.field("no-header") == "" {
		return nil
	}
	return new(r.field("header"))
}

// putDestination stores a destination, and shows its signing secret if that is new.
func (r *panelRequest) putDestination(c fax.FilingDestinationChange) error {
	secret, err := r.visit.PutFilingDestination(r.Context(), c)
	if secret != "" {
		hint := msg("The receiving application uses this secret to verify requests. It will not be shown again.")
		r.result = []section{{Title: msg("Signing secret"), Hint: hint, Secret: secret}}
	}
	return err
}
