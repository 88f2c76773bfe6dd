package browsertest

import (
	"bytes"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"os"
	"slices"

	"github.com/chromedp/chromedp"
)

// maxPictureSize is the most bytes that a picture may add to the repository and the program.
const maxPictureSize = 100_000

// SavePicture saves what the window shows as a small PNG file, for the documentation.
func (b *Browser) SavePicture(file string) {
	b.t.Helper()
	full, err := png.Decode(bytes.NewReader(run(b, chromedp.CaptureScreenshot())))
	b.check(err)

	var small bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.BestCompression}
	b.check(encoder.Encode(&small, reduceColours(full)))
	if small.Len() > maxPictureSize {
		b.t.Errorf("%s is too large: %d bytes", file, small.Len())
	}
	b.check(os.WriteFile(file, small.Bytes(), 0o600))
}

// reduceColours redraws a picture in its 256 most frequent colours, which makes its file much smaller.
func reduceColours(full image.Image) *image.Paletted {
	count := map[color.Color]int{}
	for y := range full.Bounds().Dy() {
		for x := range full.Bounds().Dx() {
			count[full.At(x, y)]++
		}
	}
	colours := slices.SortedFunc(maps.Keys(count), func(a, b color.Color) int { return count[b] - count[a] })

	small := image.NewPaletted(full.Bounds(), colours[:min(len(colours), 256)])
	draw.Draw(small, small.Bounds(), full, image.Point{}, draw.Src)
	return small
}
