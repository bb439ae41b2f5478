package profile

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/router/api/contacts"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

type businessBody struct {
	contacts.Person
	Description *string        `json:"description"`
	Address     *string        `json:"address"`
	Email       *string        `json:"email"`
	Websites    []string       `json:"websites"`
	Categories  []categoryBody `json:"categories"`
	Timezone    *string        `json:"timezone"`
	Hours       []hoursBody    `json:"hours"`
}

type categoryBody struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

type hoursBody struct {
	Day    string  `json:"day"`
	Mode   string  `json:"mode"`
	Opens  *string `json:"opens"`
	Closes *string `json:"closes"`
}

// Business handles GET /contacts/{number}/business.
func (h *handler) Business(ctx context.Context, req *call.Request, s account.Session) call.Response {
	read := account.ReadBusinessProfile{Of: req.Arg("number")}
	if resp, ok := h.api.Do(ctx, req, s, &read); !ok {
		return resp
	}
	p := read.Profile
	body := businessBody{
		Person: contacts.PersonOf(read.Person), Description: rest.OrNull(p.Description), Address: rest.OrNull(p.Address),
		Email: rest.OrNull(p.Email), Websites: append([]string{}, p.Websites...), Categories: []categoryBody{},
		Timezone: rest.OrNull(p.Timezone), Hours: []hoursBody{},
	}
	for _, category := range p.Categories {
		body.Categories = append(body.Categories, categoryBody(category))
	}
	for _, period := range p.Hours {
		body.Hours = append(body.Hours, hoursBody{period.Day, period.Mode, timeOfDay(period.Opens), timeOfDay(period.Closes)})
	}
	return call.JSON(http.StatusOK, body)
}

// timeOfDay formats the time since midnight as 09:30.
func timeOfDay(d *time.Duration) *string {
	if d == nil {
		return nil
	}
	return new(fmt.Sprintf("%02d:%02d", int(d.Hours()), int(d.Minutes())%60))
}
