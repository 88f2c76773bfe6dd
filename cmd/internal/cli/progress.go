package cli

import (
	"io"
	"os"

	"github.com/schollz/progressbar/v3"
)

// Progress is a bar on a terminal, and nothing elsewhere.
type Progress struct{ bar *progressbar.ProgressBar }

// Progress makes a bar up to size, -1 when nobody knows how much there is;
// extra says what it counts, if not just steps.
func (a *App) Progress(size int64, what string, extra ...progressbar.Option) Progress {
	f, ok := a.Err.(*os.File)
	if !ok {
		return Progress{}
	}
	if info, err := f.Stat(); err != nil || info.Mode()&os.ModeCharDevice == 0 {
		return Progress{}
	}
	options := append([]progressbar.Option{
		progressbar.OptionSetWriter(f),
		progressbar.OptionSetDescription(what),
		progressbar.OptionClearOnFinish(),
		progressbar.OptionSetWidth(30),
	}, extra...)
	return Progress{progressbar.NewOptions64(size, options...)}
}

// ByteProgress makes a bar over bytes.
func (a *App) ByteProgress(size int64, what string) Progress {
	return a.Progress(size, what, progressbar.OptionShowBytes(true))
}

// Reader shows what is read from r.
func (p Progress) Reader(r io.Reader) io.Reader {
	if p.bar == nil {
		return r
	}
	return io.TeeReader(r, p.bar)
}

// Set shows that so many steps are done.
func (p Progress) Set(n int) {
	if p.bar != nil && p.bar.State().CurrentNum != int64(n) {
		_ = p.bar.Set(n) // only a picture
	}
}

// Update shows that so many steps of so many are done.
func (p Progress) Update(n, of int) {
	if p.bar != nil {
		p.bar.ChangeMax(of)
		p.Set(n)
	}
}

// Done takes the bar away.
func (p Progress) Done() {
	if p.bar != nil {
		_ = p.bar.Finish() // only a picture
	}
}
