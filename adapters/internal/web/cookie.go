package web

import "net/http"

// ReceiptCookie is the suffix to pass to [CookieName] for the cookie in which the public pages remember an applicant's
// receipt.
const ReceiptCookie = "-receipt"

// The cookies in which the officers' pages remember something about the officer. [ForgetOfficer] deletes them.
const (
	OwnerCookie     = "owner"     // whose form to save if the session expires
	VisitCookie     = "visited"   // when the officer last looked at their work
	ProcedureCookie = "procedure" // the procedure of the last case that the officer received
)

// ProcedureCookiePath is the path of [ProcedureCookie]. The other cookies apply to every path.
const ProcedureCookiePath = "/reception"

// ForgetOfficer tells the browser to delete what the pages remember about an officer who signs out. That includes any
// receipt that the officer has looked up for an applicant.
func ForgetOfficer(w http.ResponseWriter, r *http.Request) {
	SetCookie(w, OwnerCookie, "", "/", -1)
	SetCookie(w, VisitCookie, "", "/", -1)
	SetCookie(w, ProcedureCookie, "", ProcedureCookiePath, -1)
	ClearCookie(w, r, CookieName(r, ReceiptCookie))
}

// CookieName returns the full name of one of the server's cookies. The suffix selects the cookie, and is "" for an
// officer's session.
//
// Over HTTPS the name starts with "__Host-", so that browsers accept the cookie only from this host. Such a cookie must
// apply to every path, however. A server that runs under a path prefix therefore uses "__Secure-" instead, to keep its
// cookies from other applications on the host.
func CookieName(r *http.Request, suffix string) string {
	request := RequestOf(r.Context())
	switch {
	case !request.IsSecure:
		return "motcua" + suffix
	case request.Base != "":
		return "__Secure-motcua" + suffix
	}
	return "__Host-motcua" + suffix
}

// NewCookie returns an HttpOnly, SameSite=Lax cookie that expires when the browser session ends. The cookie is marked
// Secure if the browser sent r over HTTPS.
func NewCookie(r *http.Request, name, value string) *http.Cookie {
	return &http.Cookie{
		Name:     name,
		Value:    value,
		Path:     "/",
		HttpOnly: true,
		Secure:   RequestOf(r.Context()).IsSecure,
		SameSite: http.SameSiteLaxMode,
	}
}

// ClearCookie tells the browser to delete a cookie.
func ClearCookie(w http.ResponseWriter, r *http.Request, name string) {
	cookie := NewCookie(r, name, "")
	cookie.MaxAge = -1
	http.SetCookie(w, cookie)
}
