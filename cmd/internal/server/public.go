package server

import (
	"context"
	"net/http"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/public"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/view"
)

// newPublicPages returns the pages for applicants. Nobody applies anonymously, so applying is off on them unless there
// is a way to sign in.
func (s *Server) newPublicPages(ctx context.Context, settings *Settings, access *signin.Access) (http.Handler, error) {
	config := public.Config{Access: access, PublicURL: settings.PublicURL, Log: s.Log}
	if settings.ApplicantOpenID.Issuer != "" || settings.Demo {
		config.Login = httpapi.Login
	} else {
		s.warnThatApplyingIsOff(ctx)
	}
	return public.New(s.Engine, config)
}

// warnThatApplyingIsOff logs the districts whose file asks for applying online, if there are any.
func (s *Server) warnThatApplyingIsOff(ctx context.Context) {
	pages := &view.Service{Name: auth.PublicPages, ForApplicants: true}
	served, err := applicant.WithLogin(s.Engine, pages, "").Districts(ctx)
	if err != nil { // only a part of the database may be down, and the rest can then be served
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
