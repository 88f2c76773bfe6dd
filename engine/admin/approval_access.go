package admin

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/view"
)

// RestoredToken is an API token that was issued before the database was restored, and may have been revoked since.
type RestoredToken struct {
	ID       string `json:"id"`       // the ID by which an approval names the token
	District string `json:"district"` // the ID of the district that issued the token
	// Name is the name of the service or the officer that holds the token.
	Name string    `json:"name"`
	Made time.Time `json:"made"` // when the token was created
	// IsOfProvince reports that the token is valid throughout a province. Only the server's operator can reinstate it.
	IsOfProvince bool `json:"of_province,omitempty"`
	IsReinstated bool `json:"reinstated"` // whether this request reinstated the token

	// Zone is the time zone in which times are shown as text.
	Zone calendar.Zone `json:"-"`

	item string // the token's name in kv.Token
}

// RestoredWebhook is a webhook that was added before the database was restored, and may have been changed or removed
// since.
type RestoredWebhook struct {
	ID           string `json:"id"`         // the ID by which an approval names the webhook
	District     string `json:"district"`   // the ID of the district that added the webhook
	URL          string `json:"url"`        // the URL without its query, which may be secret
	IsReinstated bool   `json:"reinstated"` // whether this request reinstated the webhook
}

// storedToken holds the fields that this package reads from an item of [kv.Token], which package signin writes.
type storedToken struct {
	Officer string        `json:"officer"`
	Service *view.Service `json:"service"`
	Made    time.Time     `json:"made"`
	Until   time.Time     `json:"until"`
	Epoch   string        `json:"epoch"`
}

// storedWebhook holds the fields that this package reads from an item of [kv.Webhook], which package webhook writes.
type storedWebhook struct {
	URL   string
	Added time.Time
}

// addRestored adds to doc a district's unexpired tokens, and its webhooks, that date from before its latest epoch.
func (c *call) addRestored(ctx context.Context, doc *Approval, state *configlog.State) error {
	epoch := state.LastSignOut()
	tokens, tokensErr := kv.All[storedToken](ctx, c.Store, kv.Token, state.District)
	hooks, hooksErr := kv.All[storedWebhook](ctx, c.Store, kv.Webhook, state.District)
	names, namesErr := c.Districts.DisplayNames(ctx, state.District)
	if err := cmp.Or(tokensErr, hooksErr, namesErr); err != nil {
		return errmap.Wrap(err)
	}

	slices.SortStableFunc(tokens, func(a, b kv.Decoded[storedToken]) int { return a.Value.Made.Compare(b.Value.Made) })
	for _, item := range tokens {
		stored := &item.Value
		if stored.Epoch == epoch.ID || !stored.Until.After(epoch.At) {
			continue
		}
		token := RestoredToken{
			ID:       item.Name[:apicall.CredentialIDLength],
			District: state.District,
			Name:     cmp.Or(names.Officers[stored.Officer].Name, stored.Officer),
			Made:     stored.Made,
			Zone:     state.Zone(),
			item:     item.Name,
		}
		if service := stored.Service; service != nil {
			token.Name = service.Name
			token.IsOfProvince = service.Province != ""
		}
		doc.Tokens = append(doc.Tokens, token)
	}

	for _, item := range hooks {
		if !item.Value.Added.After(epoch.At) {
			address, _, _ := strings.Cut(item.Value.URL, "?")
			doc.Webhooks = append(doc.Webhooks, RestoredWebhook{ID: item.Name, District: state.District, URL: address})
		}
	}
	return nil
}

// chooseReinstated sets IsReinstated for the tokens and webhooks in doc that ids names.
func (c *call) chooseReinstated(ctx context.Context, doc *Approval, ids []string) error {
	for _, id := range ids {
		token := slices.IndexFunc(doc.Tokens, func(t RestoredToken) bool { return t.ID == id })
		hook := slices.IndexFunc(doc.Webhooks, func(w RestoredWebhook) bool { return w.ID == id })
		switch {
		case token >= 0 && doc.Tokens[token].IsOfProvince && !c.IsOperator:
			return errs.New(errs.ErrDenied, "only the server's operator can reinstate a token for a whole province")
		case token >= 0:
			doc.Tokens[token].IsReinstated = true
		case hook >= 0:
			doc.Webhooks[hook].IsReinstated = true
		default:
			if err := c.checkInUse(ctx, id); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkInUse returns ErrNotFound unless id identifies a stored token or webhook. One that awaits no approval is
// accepted, so that an approval can be repeated after it has succeeded in some districts.
func (c *call) checkInUse(ctx context.Context, id string) error {
	for _, table := range []kv.Table{kv.Token, kv.Webhook} {
		items, err := table.Items(ctx, c.Store, "")
		if err != nil {
			return errmap.Wrap(err)
		}
		for _, item := range items {
			if len(id) == apicall.CredentialIDLength && strings.HasPrefix(item.Name, id) {
				return nil
			}
		}
	}
	return errs.New(errs.ErrNotFound, "nothing was approved, because no token or webhook has the id “%s”", id).
		WithHint("copy the ids from the preview of the approval")
}

// dropUnnamed revokes the tokens in doc that are not reinstated, and suspends such webhooks.
func (c *call) dropUnnamed(ctx context.Context, doc *Approval) error {
	for _, token := range doc.Tokens {
		if token.IsReinstated {
			continue
		}
		if err := kv.Token.Delete(ctx, c.Store, token.District, token.item); err != nil {
			return errmap.Wrap(err)
		}
	}

	for _, hook := range doc.Webhooks {
		item := kv.RestoredWebhook.JSON(hook.ID, true)
		if hook.IsReinstated {
			item = kv.RestoredWebhook.Deletion(hook.ID)
		}
		if err := kv.Write(ctx, c.Store, hook.District, item); err != nil {
			return errmap.Wrap(err)
		}
	}

	if len(doc.Tokens) > 0 { // servers cache tokens for this long
		time.Sleep(directory.CacheTTL(c.Node.Store))
	}
	return nil
}
