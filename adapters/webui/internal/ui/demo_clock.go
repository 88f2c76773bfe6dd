package ui

import (
	"net/http"
	"net/url"
	"path"
)

// ClockBar says on every page of a demo how its clock runs.
type ClockBar struct {
	IsPaused bool
	Speed    int
	Back     string   // the page to return to
	Assignee DemoRole // on the page of a case, whoever has to act on it; otherwise it has no officer
}

// newClockBar returns nil outside a demo.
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

// PauseDemo pauses or resumes the clock, and returns to the visitor's page.
func PauseDemo(req *Request) error {
	req.DemoClock.SetPaused(req.R.PostFormValue("pause") != "")
	back, err := url.Parse(req.R.PostFormValue("back"))
	if err != nil {
		return req.Redirect("/")
	}
	return req.Redirect(BuildURL(path.Join("/", back.Path), back.Query())) // never another site
}

// DemoRole is a button that signs the visitor in as an officer, and opens the page Next.
type DemoRole struct {
	District, Officer, Next string
	Title, Summary          string
}

// Opening returns a button that opens the page next as the officer of r.
func (r DemoRole) Opening(next, title, summary string) DemoRole {
	return DemoRole{District: r.District, Officer: r.Officer, Next: next, Title: title, Summary: summary}
}
