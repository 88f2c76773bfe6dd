package server

import (
	"context"
	"net/http"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/public"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

// newPublicPages returns the handler for the web pages that applicants use. Applying online requires a sign-in, so it
// is enabled only if an OpenID provider is configured for applicants, or in a demo.
func (s *Server) newPublicPages(ctx context.Context, settings *Settings, access *signin.Access) (http.Handler, error) {
	config := public.Config{Access: access, PublicURL: settings.PublicURL, Log: s.Log}
	if settings.ApplicantOpenID.Issuer != "" || settings.Demo {
		config.Login = httpapi.Login
	} else {
		s.warnThatApplyingIsOff(ctx)
	}
	return public.New(s.Engine, config)
}

// warnThatApplyingIsOff logs a warning if any district has enabled online applications (apply_online). It is called at
// start-up when applicants have no way to sign in, in which case that setting has no effect.
func (s *Server) warnThatApplyingIsOff(ctx context.Context) {
	pages := &view.Service{Name: auth.PublicPages, ForApplicants: true}
	served, err := applicant.WithLogin(s.Engine, pages, "").Districts(ctx)
	if err != nil { // not fatal: only part of the database may be down
		s.Log.Warn("cannot tell which districts have apply_online", "error", err)
		return
	}

	var asking []string
	for _, district := range served.Districts {
		if district.ApplyOnline {
			asking = append(asking, district.District)
		}
	}
	if len(asking) > 0 {
		s.Log.Warn("apply_online has no effect without --applicant-openid-issuer, so applying stays off", "districts", asking)
	}
}
