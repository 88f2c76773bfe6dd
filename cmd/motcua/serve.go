package main

import (
	"context"
	"crypto/tls"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/console"
	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// serve is `motcua serve`.
type serve struct {
	*app

	listen, publicURL, certificate, key string
	backups                             string
	openID                              httpapi.OpenID
	openIDTitle                         string
	config                              string
	systems                             map[string]string
	demo                                bool
}

func serveCmd(a *app) *cobra.Command {
	s := &serve{app: a, listen: "127.0.0.1:8080"}
	c := &cobra.Command{
		Use:   "serve",
		Short: a.Say("Chạy máy chủ: hồ sơ, thời hạn và API trong một chương trình", "Run the server: cases, deadlines and the API in one program"),
		Long: a.Say(`Chạy máy chủ trên cơ sở dữ liệu của --db: tính thời hạn, nhận lệnh qua API ở /api/v1. Dừng bằng Ctrl-C: việc đang làm được trả lời xong.
Mỗi cờ cũng đọc được từ biến môi trường (MOTCUA_LISTEN cho --listen) hoặc từ tệp --config với cùng tên (listen: 0.0.0.0:8443).
Người ở máy khác vào được thì cần HTTPS: --certificate và --key, hoặc một máy chủ đứng trước; khi đó --public-url là địa chỉ người ta gõ.`,
			`Runs the server over the database of --db: it keeps deadlines and takes commands through the API at /api/v1. Stop it with Ctrl-C: what is under way is answered.
Each flag can come from the environment, too (MOTCUA_LISTEN for --listen), or from the file of --config under the same name (listen: 0.0.0.0:8443).
People on other machines need HTTPS: --certificate and --key, or a proxy before it; then --public-url is the address that people type.`),
		Example: "  motcua serve --demo\n  motcua serve --db ward.db\n  motcua serve --config /etc/motcua.yaml",
		Args:    cobra.NoArgs,
	}
	f := a.Flags(c)
	f.Add(&s.listen, "--listen HOST:PORT", "địa chỉ và cổng", "address and port")
	f.Add(&s.publicURL, "--public-url URL", "địa chỉ mà người dùng gõ, như https://motcua.phuong.example",
		"the address that people type, as in https://motcua.ward.example")
	f.Add(&s.certificate, "--certificate FILE", "tệp chứng thư PEM cho HTTPS", "PEM file of the certificate for HTTPS")
	f.Add(&s.key, "--key FILE", "tệp khóa PEM của chứng thư", "PEM file of the certificate's key")
	f.Add(&s.backups, "--backups FOLDER", "thư mục giữ bản sao mỗi đêm; với tệp SQLite: thư mục backups cạnh tệp",
		"folder for a copy each night; for a SQLite file: the folder backups beside it")
	f.Add(&s.openID.Issuer, "--openid-issuer URL", "nơi xác thực tài khoản (OpenID Connect), như https://id.tinh.example; người dùng trở về /sign-in/openid/back",
		"the identity provider (OpenID Connect), as in https://id.province.example; it sends people back to /sign-in/openid/back")
	f.Add(&s.openID.ClientID, "--openid-client ID", "mã của máy chủ này ở nơi xác thực", "the id of this server at the provider")
	cli.MarkSecret(f.Add(&s.openID.ClientSecret, "--openid-secret SECRET", "khóa của máy chủ này ở nơi xác thực; nên đặt trong MOTCUA_OPENID_SECRET",
		"the secret of this server at the provider; best given as MOTCUA_OPENID_SECRET"))
	f.Add(&s.openID.Claim, "--openid-claim NAME", "trường so với login của tệp địa phương; mặc định preferred_username",
		"the claim that login of district files is matched with; preferred_username by default")
	f.Add(&s.openIDTitle, "--openid-title TEXT", "chữ trên nút đăng nhập, như Tài khoản của tỉnh", "what the button says, as in Account of the province")
	f.Add(&s.openID.AuthURL, "--openid-auth-url URL", "địa chỉ đăng nhập, nếu nơi xác thực không tự công bố",
		"the address to sign in at, if the provider publishes none")
	f.Add(&s.openID.TokenURL, "--openid-token-url URL", "địa chỉ lấy khóa, đi cùng --openid-auth-url",
		"the address of its tokens, together with --openid-auth-url")
	f.Add(&s.openID.KeysURL, "--openid-keys-url URL", "địa chỉ khóa công khai, đi cùng --openid-auth-url",
		"the address of its keys, together with --openid-auth-url")
	f.Add(&s.systems, "--systems NAME=URL,...", "TÊN=ĐỊA-CHỈ,… của các hệ thống chính thức (case watch --system), để xem hồ sơ ở đó",
		"NAME=ADDRESS,… of official systems (case watch --system), to open dossiers there")
	f.Add(&s.config, "--config FILE", "tệp YAML có các thiết lập này", "YAML file with these settings")
	f.Add(&s.demo, "--demo", "một thành phố mẫu đang sống, vào vai ai cũng được; chỉ trên máy này",
		"a sample city that lives, in which you can be anybody; on this machine only")
	c.RunE = func(c *cobra.Command, _ []string) error {
		settings, err := a.LoadSettings(c, s.config, s.check)
		if err != nil {
			return err
		}
		ctx, stop := signal.NotifyContext(c.Context(), os.Interrupt, syscall.SIGTERM)
		defer stop()
		return s.run(ctx, settings, c.Flags().Changed("db"))
	}
	return c
}

// check returns the faults in the settings.
func (s *serve) check() (faults []i18n.Text) {
	fault := func(vi, en string) { faults = append(faults, i18n.Text{VI: vi, EN: en}) }
	if (s.certificate == "") != (s.key == "") {
		fault("--certificate và --key đi cùng nhau", "--certificate and --key go together")
	} else if s.certificate != "" {
		if _, err := tls.LoadX509KeyPair(s.certificate, s.key); err != nil {
			fault("không dùng được --certificate và --key: "+err.Error(), "--certificate and --key cannot be used: "+err.Error())
		}
	}
	if s.openID != (httpapi.OpenID{}) && s.openID.Issuer == "" {
		fault("thiếu --openid-issuer, nơi xác thực tài khoản", "--openid-issuer is missing, the identity provider")
	}
	if u := parseWebURL(s.publicURL); s.publicURL != "" && (u == nil || strings.Trim(u.Path, "/") != "") {
		fault("--public-url phải như https://motcua.phuong.example", "--public-url must be as in https://motcua.ward.example")
	}
	for _, name := range slices.Sorted(maps.Keys(s.systems)) {
		if parseWebURL(s.systems[name]) == nil {
			fault("--systems: địa chỉ của "+name+" phải như https://motcua.tinh.example",
				"--systems: the address of "+name+" must be as in https://dossiers.province.example")
		}
	}
	host, _, err := net.SplitHostPort(s.listen)
	ip := net.ParseIP(host)
	loopback := host == "localhost" || ip != nil && ip.IsLoopback()
	switch {
	case err != nil:
		fault("--listen phải như 127.0.0.1:8080", "--listen must be as in 127.0.0.1:8080")
	case !loopback && s.demo:
		fault("--demo cho ai cũng vào được, nên chỉ nghe trên máy này: bỏ --listen, hoặc dùng 127.0.0.1",
			"--demo lets anybody in, so it listens on this machine only: leave --listen out, or use 127.0.0.1")
	case !loopback && s.publicURL == "":
		fault("máy khác vào được thì cần --public-url, địa chỉ mà người dùng gõ",
			"what other machines reach needs --public-url, the address that people type")
	}
	return faults
}

// parseWebURL returns nil unless address is an absolute HTTP or HTTPS URL.
func parseWebURL(address string) *url.URL {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" {
		return nil
	}
	return u
}

func (s *serve) run(ctx context.Context, settings []cli.Setting, keep bool) error {
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", s.listen)
	if err != nil {
		return cli.Failed(err, "không nghe được ở %s", "cannot listen at %s", s.listen)
	}
	defer l.Close()
	s.PrintSettings(s.Err, settings)
	log := slog.New(slog.NewJSONHandler(s.Err, nil))
	if s.demo {
		return s.runDemo(ctx, keep, log, func(ctx context.Context, eng *engine.Engine, st store.Store) error {
			return s.serve(ctx, l, eng, st, log)
		})
	}
	st, err := s.OpenStore(ctx, s.DB, cli.Create, false)
	if err != nil {
		return err
	}
	defer st.Close()
	if s.backups == "" && !cli.IsPostgres(s.DB) {
		s.backups = filepath.Join(filepath.Dir(s.DB), "backups")
	}
	eng, err := openEngine(ctx, st, s.Papers(s.DB), log)
	if err != nil {
		return err
	}
	return s.serve(ctx, l, eng, st, log)
}

// serve serves requests until ctx ends.
func (s *serve) serve(ctx context.Context, l net.Listener, eng *engine.Engine, st store.Store, log *slog.Logger) error {
	metrics := server.NewMetrics()
	backups := server.Backups{Folder: s.backups, Write: func(ctx context.Context, file string) error {
		_, err := s.Backup(ctx, eng, file, false)
		return err
	}}
	handler, err := s.handler(ctx, eng, st, log, metrics)
	if err != nil {
		return err
	}
	s.printAddress(l.Addr())
	err = server.Run(ctx, server.Config{
		Engine: eng, Handler: handler, Listener: l, Certificate: s.certificate, Key: s.key,
		Log: log, Metrics: metrics, Backups: backups,
	})
	if err != nil {
		return cli.Failed(err, "máy chủ đã dừng vì lỗi", "the server stopped at a fault")
	}
	return nil
}

// printAddress prints the server's URL on standard output, where a script can wait for it.
func (s *serve) printAddress(at net.Addr) {
	address := "http://" + at.String()
	if s.certificate != "" {
		address = "https://" + at.String()
	}
	if s.publicURL != "" {
		address = s.publicURL
	}
	// The server runs even if nobody reads this.
	_ = s.PrintEither(map[string]string{"url": address, "listen": at.String()}, s.Say("Đang chạy ở ", "Running at ")+address+"\n")
}

// handler builds the API and the pages. Feeds end when ctx does.
func (s *serve) handler(ctx context.Context, eng *engine.Engine, st store.Store, log *slog.Logger, metrics *server.Metrics) (http.Handler, error) {
	var sessions access.Config
	if s.demo { // sessions expire by the simulated clock, which is fast
		sessions = access.Config{Session: demoSession, Idle: demoSession}
	}
	auth, err := access.New(eng, sessions)
	if err != nil {
		return nil, err
	}
	pages, err := console.New(eng, console.Config{
		Access: auth, Caller: httpapi.Caller, PublicURL: s.publicURL, Systems: s.systems,
		Export: s.exporter(eng, st), Demo: s.demo, Log: log,
	})
	if err != nil {
		return nil, err
	}
	c := httpapi.Config{
		Access: auth, Pages: pages, PublicURL: s.publicURL, Log: log, Observe: metrics.Observe,
		Stopping: ctx.Done(), Demo: s.demo, Scenarios: console.Scenarios(eng),
	}
	if s.openID.Issuer != "" {
		s.openID.Title = i18n.Verbatim(s.openIDTitle)
		c.OpenID = &s.openID
	}
	return httpapi.New(eng, c)
}
