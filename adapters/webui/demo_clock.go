package webui

import (
	"net/http"
	"net/url"
	"path"
)

// DemoSpeed is the speed of a demo's working time, as a multiple of real time.
const DemoSpeed = 20

// DemoClock is the fast clock of a demo, which visitors can pause. It must be safe for concurrent use.
type DemoClock interface {
	IsPaused() bool
	SetPaused(bool)
}

// clockBar says on every page of a demo how its clock runs.
type clockBar struct {
	IsPaused bool
	Speed    int
	Back     string   // the page to return to
	Holder   demoRole // on the page of a case, whoever has to act on it; otherwise it has no officer
}

// newClockBar returns nil outside a demo.
func (req *request) newClockBar() *clockBar {
	if req.DemoClock == nil {
		return nil
	}
	bar := &clockBar{IsPaused: req.DemoClock.IsPaused(), Speed: DemoSpeed, Back: "/"}
	if req.r.Method == http.MethodGet {
		bar.Back = req.r.URL.RequestURI()
	}
	return bar
}

// pauseDemo pauses or resumes the clock, and returns to the visitor's page.
func (req *request) pauseDemo() error {
	req.DemoClock.SetPaused(req.r.PostFormValue("pause") != "")
	back, err := url.Parse(req.r.PostFormValue("back"))
	if err != nil {
		return req.redirect("/")
	}
	return req.redirect(buildURL(path.Join("/", back.Path), back.Query())) // never another site
}
