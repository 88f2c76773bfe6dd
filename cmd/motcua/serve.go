package main

import (
	"cmp"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
)

// serve is `motcua serve`.
type serve struct {
	*app
	server.Settings
	config           string
	adoptAttachments bool
	// onClickedStart is set if the program was started by a double click, and is called once it serves.
	onClickedStart func()
}

func serveCmd(a *app) *cobra.Command { return (&serve{app: a}).command() }

func (s *serve) command() *cobra.Command {
	a := s.app
	s.Listen = "127.0.0.1:8080"
	c := &cobra.Command{
		Use:   "serve",
		Short: a.Say("Chạy máy chủ: hồ sơ, thời hạn và API trong một chương trình", "Run the server: web pages, HTTP API and timers"),
		Long: a.Say(`Chạy máy chủ trên cơ sở dữ liệu của --db: tính thời hạn, nhận lệnh qua API ở /api/v1. Dừng bằng Ctrl-C: việc đang làm được trả lời xong.
Mỗi cờ cũng đọc được từ biến môi trường (MOTCUA_LISTEN cho --listen) hoặc từ tệp --config với cùng tên (listen: 0.0.0.0:8443).
Cơ sở dữ liệu còn trống thì in ra một đường dẫn thiết lập, dùng một lần.
Máy khác vào bằng HTTPS. Không có --listen và --public-url thì máy trong mạng cơ quan vào được ở cổng 8443, với chứng thư tự cấp; --https off để tắt.
Có tên miền thì dùng --acme; có chứng thư sẵn thì --certificate và --key; hoặc đặt một máy chủ đứng trước. Khi đó --public-url là địa chỉ người ta gõ.`,
			`Run the server on the database that --db names. It serves the web pages and the HTTP API at /api/v1,
and fires timers. Press Ctrl-C to stop; requests in progress finish first. If the database is empty,
the server prints a one-time link to the set-up page.

You can also set each flag with an environment variable, such as MOTCUA_LISTEN for --listen, or with
a key in the --config file, such as "listen: 0.0.0.0:8443". A flag overrides a variable, and a
variable overrides the file.

Other machines connect over HTTPS. Without --listen and --public-url, motcua serves its private network
on port 8443 with a certificate that it creates; --https off disables this. For a public host name, use
--acme, your own --certificate and --key, or a reverse proxy, and set --public-url to the URL that
users open.`),
		Example: "  motcua serve\n  motcua serve --demo\n  motcua serve --public-url https://motcua.ward.example --acme letsencrypt\n  motcua serve --config /etc/motcua.yaml",
		Args:    cobra.NoArgs,
		RunE:    s.run,
	}
	f := a.Flags(c)
	f.Add(&s.Listen, "--listen HOST:PORT", "địa chỉ và cổng", "Listen on this address")
	f.Add(&s.ManageListen, "--manage-listen HOST:PORT", "địa chỉ riêng cho /healthz, /readyz và /metrics; không cần đăng nhập",
		"Serve /healthz, /readyz and /metrics on this address, without sign-in")
	f.Add(&s.PublicURL, "--public-url URL", "địa chỉ mà người dùng gõ, như https://motcua.phuong.example hoặc https://tinh.example/motcua",
		"Set the URL that users open, such as https://motcua.ward.example or https://province.example/motcua")
	f.Add(&s.HTTPS, "--https HOST:PORT", "phục vụ thêm máy khác ở địa chỉ này, như :8443, với chứng thư tự cấp hoặc của --acme; off để tắt",
		"Also serve HTTPS on this address, such as :8443, with a certificate that motcua creates or obtains through --acme; off disables it")
	f.Add(&s.ACME, "--acme letsencrypt|URL", "xin chứng thư cho --public-url ở nơi cấp này, và đồng ý điều khoản của họ; họ phải gọi được cổng 443",
		"Get the certificate of --public-url from this ACME authority and accept its terms; the authority must be able to reach port 443")
	f.Add(&s.Certificates, "--certificates FOLDER", "thư mục giữ chứng thư của --https; mặc định là motcua-certificates cạnh cơ sở dữ liệu",
		"Keep the certificates of --https in this folder (default: motcua-certificates next to the database)")
	f.Add(&s.Certificate, "--certificate FILE", "tệp chứng thư PEM cho HTTPS", "Serve HTTPS with this PEM certificate")
	f.Add(&s.Key, "--key FILE", "tệp khóa PEM của chứng thư", "Read the certificate's private key from this PEM file")
	f.Add(&s.TrustedProxies, "--trusted-proxy ADDRESS,...", "địa chỉ hoặc dải (10.0.0.0/24) của máy chủ đứng trước, được tin X-Forwarded-For; mặc định là máy này",
		"Trust X-Forwarded-For from these addresses or ranges, such as 10.0.0.0/24 (default: this machine)")
	f.Add(&s.Hosts, "--allow-host NAME,...", "các tên máy khác mà chương trình dùng để gọi máy chủ, như tên trong mạng nội bộ",
		"Also accept requests for these host names, such as the server's internal name")
	f.Add(&s.Origins, "--allow-origin URL,...", "các trang web được gọi API từ trình duyệt bằng khóa truy cập (CORS), như https://cong.tinh.example",
		"Let pages of these origins call the API with a token (CORS), such as https://portal.example")
	f.Add(&s.WebhookRanges, "--allow-webhook ADDRESS,...", "địa chỉ hoặc dải nội bộ (10.0.5.0/24) mà webhook được gửi đến, kể cả bằng http://",
		"Let webhooks reach these internal addresses or ranges, such as 10.0.5.0/24, also over http://")
	cli.MarkSecret(f.Add(&s.SMTP, "--smtp URL", "gửi thông báo bằng e-mail qua máy chủ này, như smtp://tên:mật-khẩu@mail.phuong.example:587; nên đặt trong MOTCUA_SMTP",
		"Send notifications by e-mail through this server, such as smtp://user:password@mail.ward.example:587; prefer setting MOTCUA_SMTP"))
	f.Add(&s.From, "--mail-from ADDRESS", "địa chỉ người gửi của các e-mail ấy", "Use this sender address for e-mail")
	cli.MarkSecret(f.Formerly("notice-gateway", f.Add(&s.Gateway, "--notification-gateway URL", "chuyển thông báo cho chương trình gửi Zalo, SMS ở địa chỉ này",
		"Post notifications to this gateway, which sends them by chat or SMS")))
	cli.MarkSecret(f.Formerly("notice-secret", f.Add(&s.Secret, "--notification-secret SECRET", "khóa ký các thông báo ấy, whsec_…; nên đặt trong MOTCUA_NOTIFICATION_SECRET",
		"Sign requests to the gateway with this key, whsec_…; prefer setting MOTCUA_NOTIFICATION_SECRET")))
	f.Formerly("adopt-papers", f.Add(&s.adoptAttachments, "--adopt-attachments", "từ nay --attachments là nơi giữ giấy tờ của cơ sở dữ liệu, dù trước đây là nơi khác",
		"Accept --attachments as the new location of the database's attachments"))
	f.Add(&s.Backups, "--backups FOLDER", "thư mục giữ bản sao mỗi đêm; với tệp SQLite: thư mục backups cạnh tệp",
		"Write a nightly backup to this folder (default for SQLite: backups next to the database)")
	f.Add(&s.OpenID.Issuer, "--openid-issuer URL", "nơi xác thực tài khoản (OpenID Connect), như https://id.tinh.example; người dùng trở về /sign-in/openid/back",
		"Sign users in with this OpenID Connect provider; the redirect path is /sign-in/openid/back")
	f.Add(&s.OpenID.ClientID, "--openid-client ID", "mã của máy chủ này ở nơi xác thực", "Use this client id at the provider")
	cli.MarkSecret(f.Add(&s.OpenID.ClientSecret, "--openid-secret SECRET", "khóa của máy chủ này ở nơi xác thực; nên đặt trong MOTCUA_OPENID_SECRET",
		"Use this client secret; prefer setting MOTCUA_OPENID_SECRET"))
	f.Add(&s.OpenID.Claim, "--openid-claim NAME", "trường so với login của tệp địa phương; mặc định preferred_username",
		"Match this claim against the logins in district files (default: preferred_username)")
	f.Add(&s.OpenIDTitle, "--openid-title TEXT", "chữ trên nút đăng nhập, như Tài khoản của tỉnh", `Label the sign-in button, such as "Provincial account"`)
	f.Add(&s.OpenID.AuthURL, "--openid-auth-url URL", "địa chỉ đăng nhập, nếu nơi xác thực không tự công bố",
		"Use this authorisation endpoint if the provider does not publish one")
	f.Add(&s.OpenID.TokenURL, "--openid-token-url URL", "địa chỉ lấy khóa, đi cùng --openid-auth-url",
		"Use this token endpoint; requires --openid-auth-url")
	f.Add(&s.OpenID.KeysURL, "--openid-keys-url URL", "địa chỉ khóa công khai, đi cùng --openid-auth-url",
		"Use this endpoint for signing keys; requires --openid-auth-url")
	f.Add(&s.Systems, "--systems NAME=URL,...", "TÊN=ĐỊA-CHỈ,… của các hệ thống chính thức (external load --system), để xem hồ sơ ở đó",
		"Link external cases to the systems that manage them, named as in external load --system")
	f.Add(&s.config, "--config FILE", "tệp YAML có các thiết lập này", "Read settings from this YAML file")
	f.Add(&s.Demo, "--demo", "một thành phố mẫu đang sống, vào vai ai cũng được; chỉ trên máy này",
		"Serve a live sample city in which you can sign in as anyone (this machine only)")
	return c
}

func (s *serve) run(c *cobra.Command, _ []string) error {
	settings, err := s.LoadSettings(c, s.config, s.Check)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(c.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if s.onClickedStart == nil && !s.Demo { // those end with their window
		signal.Ignore(syscall.SIGHUP) // tools send it after they renew a certificate, which the server reloads by itself
	}
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", s.Listen)
	if err != nil {
		return cli.Failed(err, "không nghe được ở %s", "cannot listen on %s", s.Listen)
	}
	defer l.Close()
	started := map[string]string{"url": s.URL(l.Addr()), "listen": l.Addr().String()}
	var manage net.Listener
	if s.ManageListen != "" {
		if manage, err = (&net.ListenConfig{}).Listen(ctx, "tcp", s.ManageListen); err != nil {
			return cli.Failed(err, "không nghe được ở %s", "cannot listen on %s", s.ManageListen)
		}
		defer manage.Close()
		started["manage_listen"] = manage.Addr().String()
	}
	level := slog.LevelError // a clerk reads the window
	if s.onClickedStart == nil {
		level = slog.LevelInfo
		s.PrintSettings(s.Err, settings)
	}
	log := slog.New(slog.NewJSONHandler(s.Err, &slog.HandlerOptions{Level: level}))
	https, err := s.listenHTTPS(ctx, c.Flags().Changed("listen"), log)
	if err != nil {
		return err
	}
	if https != nil {
		defer https.Close()
		started["https_url"] = strings.TrimSuffix(s.PublicURL, "/")
	}
	backend, closeBackend, err := s.openBackend(ctx, c.Flags().Changed("db"), cmp.Or(s.PublicURL, started["url"]), log)
	if err != nil {
		return err
	}
	defer closeBackend()
	s.Language = s.Lang
	srv, err := server.New(ctx, s.Settings, backend, log)
	if err != nil {
		return err
	}
	srv.Manage = manage
	go server.PaceCollector(ctx)
	s.announce(started, srv.SetupLink)
	if err := srv.Run(ctx, l); err != nil {
		return cli.Failed(err, "máy chủ đã dừng vì lỗi", "the server stopped with an error")
	}
	return nil
}
