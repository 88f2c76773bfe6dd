package web

import "net/http"

// ReceiptCookie is the suffix, for [CookieName], of the cookie in which the public pages keep a receipt.
const ReceiptCookie = "-receipt"

// CookieName returns the name of one of the server's cookies. The suffix "" names an officer's session. Over HTTPS the
// __Host- prefix makes browsers accept the cookie from this host only. They allow that prefix only for a cookie of the
// whole host, which the other programs there would be sent too.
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

// NewCookie returns a cookie that ends with the browser's session, that scripts cannot read, and that accompanies
// cross-site requests only when the user follows a link.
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
