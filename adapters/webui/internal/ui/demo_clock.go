package ui

import (
	"net/http"
	"net/url"
	"path"
)

// ClockBar is the bar that shows the state of the simulated clock on every page of the demo.
type ClockBar struct {
	IsPaused bool
	Speed    int
	Back     string   // the page to return to after pausing or resuming
	Assignee DemoRole // on a case's page, the button for signing in as the assignee; otherwise zero
}

// newClockBar returns the bar that shows the demo's simulated clock, or nil if the server is not running a demo.
func (req *Request) newClockBar() *ClockBar {
	if req.DemoClock == nil {
		return nil
	}
	bar := &ClockBar{IsPaused: req.DemoClock.IsPaused(), Speed: req.DemoSpeed, Back: "/"}
	if req.R.Method == http.MethodGet {
		bar.Back = req.R.URL.RequestURI()
	}
	return bar
}

// PauseDemo pauses the demo's simulated clock if the form field "pause" is set, and otherwise resumes the clock. It
// then redirects to the page in the field "back".
func PauseDemo(req *Request) error {
	req.DemoClock.SetPaused(req.R.PostFormValue("pause") != "")
	back, err := url.Parse(req.R.PostFormValue("back"))
	if err != nil {
		return req.Redirect("/")
	}
	return req.Redirect(BuildURL(path.Join("/", back.Path), back.Query())) // drop the host, to avoid an open redirect
}

// DemoRole is a button in the demo that signs the visitor in as an officer, and then opens the URL in Next.
type DemoRole struct {
	District, Officer, Next string
	Title, Summary          string
}

// Opening returns a copy of the demo's sign-in button r with a new destination, title and summary. The first argument
// is the URL to open after signing in.
func (r DemoRole) Opening(next, title, summary string) DemoRole {
	return DemoRole{District: r.District, Officer: r.Officer, Next: next, Title: title, Summary: summary}
}
