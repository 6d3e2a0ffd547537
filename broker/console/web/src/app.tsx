import {
  Funnel,
  Gauge,
  GitCommitHorizontal,
  KeyRound,
  Languages,
  Layers,
  LogIn,
  LogOut,
  type LucideIcon,
  Mail,
  MailX,
  Menu,
  Moon,
  Orbit,
  Pause,
  Play,
  SlidersHorizontal,
  Stethoscope,
  Sun,
  Table2,
  Timer,
  Users,
} from "lucide-preact";
import type { ComponentChildren as Children, ComponentType } from "preact";
import { useCallback, useErrorBoundary, useLayoutEffect, useRef, useState } from "preact/hooks";
import { SESSION_ENDED, send } from "./api/client";
import {
  CHANGED,
  EVERY_MS,
  ONCE,
  PausedContext,
  RoutesContext,
  SessionContext,
  useAction,
  useApi,
  useSession,
} from "./api/hooks";
import type { Offers, Session } from "./api/types";
import { DialogProvider } from "./components/dialog";
import { useLateFailures } from "./components/late-failures";
import { Badge, Heading, Loaded, Notice, Problem } from "./components/layout";
import { hasDraft, keepDraft } from "./fields";
import { type Phrase, t } from "./i18n/text";
import { DeadLettersOfGroup, DeadLettersPage, deadLetterGroup } from "./pages/dead-letters";
import { DoctorPage } from "./pages/doctor";
import { GroupPage, GroupsPage } from "./pages/groups";
import { Brand, Login } from "./pages/login";
import { MessagePage } from "./pages/message";
import { MessagesPage } from "./pages/messages";
import { OverviewPage } from "./pages/overview";
import { QuotasPage } from "./pages/quotas";
import { RingsPage } from "./pages/rings";
import { SettingsPage } from "./pages/settings";
import { TablePage, TablesPage } from "./pages/tables";
import { TopicPage, TopicsPage } from "./pages/topics";
import { UsersPage } from "./pages/users";
import { TimerPage, TimersPage, TransactionPage, TransactionsPage } from "./pages/waiting";
import { usePlace } from "./place";
import { usePreferences } from "./preferences";
import { href, pageId, useRoute } from "./route";

/** An entry of the menu, with its pages at `#/path` and `#/path/name`. */
interface Section {
  path: string;
  title: Phrase;
  Icon: LucideIcon;
  Index: ComponentType<{ name?: undefined }>;
  Details?: ComponentType<{ name: string }>;
  /** What the name of a details page stands for, if rights depend on it. */
  subject?: "topic" | "group";
  /** The route without which the section has nothing to show. */
  needs?: string;
}

const SECTIONS: Section[] = [
  { path: "", title: "Overview", Icon: Gauge, Index: OverviewPage },
  { path: "rings", title: "Rings", Icon: Orbit, Index: RingsPage, Details: RingsPage, needs: "GET rings" },
  { path: "doctor", title: "Doctor", Icon: Stethoscope, Index: DoctorPage, needs: "GET doctor" },
  { path: "topics", title: "Topics", Icon: Layers, Index: TopicsPage, Details: TopicPage, subject: "topic" },
  { path: "tables", title: "Tables", Icon: Table2, Index: TablesPage, Details: TablePage, subject: "topic" },
  { path: "groups", title: "Groups", Icon: Users, Index: GroupsPage, Details: GroupPage, subject: "group" },
  { path: "messages", title: "Messages", Icon: Mail, Index: MessagesPage, Details: MessagePage, subject: "topic" },
  {
    path: "dead-letters",
    title: "Dead letters",
    Icon: MailX,
    Index: DeadLettersPage,
    Details: DeadLettersOfGroup,
    subject: "group",
  },
  { path: "timers", title: "Timed messages", Icon: Timer, Index: TimersPage, Details: TimerPage, subject: "topic" },
  {
    path: "transactions",
    title: "Open transactions",
    Icon: GitCommitHorizontal,
    Index: TransactionsPage,
    Details: TransactionPage,
    subject: "topic",
  },
  { path: "users", title: "Users", Icon: KeyRound, Index: UsersPage, Details: UsersPage, needs: "GET users" },
  { path: "quotas", title: "Quotas", Icon: Funnel, Index: QuotasPage, needs: "GET quotas" },
  { path: "settings", title: "Settings", Icon: SlidersHorizontal, Index: SettingsPage, needs: "GET settings" },
];

export function App() {
  const preferences = usePreferences();
  const [session, setSession] = useState<Session | null>(null);
  const [loggingIn, setLoggingIn] = useState(false);
  const [ended, setEnded] = useState(false);
  const failures = useLateFailures(session);
  const { loggedIn = false, user = null } = session ?? {};
  /** Takes a session that has changed without the user's doing. */
  const follow = useCallback(
    (next: Session | null) => {
      if (loggedIn !== Boolean(next?.loggedIn)) setEnded(loggedIn);
      if (loggedIn && !next?.loggedIn) keepDraft(user);
      setSession(next);
    },
    [loggedIn, user],
  );
  useLayoutEffect(() => {
    const forget = () => follow(null);
    addEventListener(SESSION_ENDED, forget);
    return () => removeEventListener(SESSION_ENDED, forget);
  }, [follow]);
  function begin(next: Session) {
    setSession(next);
    setLoggingIn(false);
    setEnded(false);
  }
  const notice = ended && !loggedIn && (
    <Notice tone="warn" role="status">
      {t("Your session has ended. Log in again.")}{" "}
      {hasDraft() && t("What you had typed returns when you open its dialog again.")}
    </Notice>
  );
  const tools = <PreferenceButtons {...preferences} />;
  if (!session) return <Connecting onSession={setSession} />;
  if (loggingIn || !session.mayRead)
    return (
      <Login session={session} notice={notice} onSession={begin}>
        {tools}
      </Login>
    );
  return (
    <SessionContext.Provider value={session}>
      <Shell key={`${loggedIn} ${session.user}`} notices={[notice, failures]} onSession={follow}>
        {tools}
        <SessionButton onLogIn={() => setLoggingIn(true)} onSession={begin} />
      </Shell>
    </SessionContext.Provider>
  );
}

function Connecting({ onSession }: { onSession: (session: Session) => void }) {
  const session = useApi<Session>("session", {}, EVERY_MS.statistics);
  useLayoutEffect(() => session.response && onSession(session.response.data), [session.response, onSession]);
  return (
    <main class="login">
      <Loaded from={session}>{() => null}</Loaded>
    </main>
  );
}

function PreferenceButtons({ language, theme, choose }: ReturnType<typeof usePreferences>) {
  const other = language === "en" ? "zh-CN" : "en";
  const dark = theme === "dark";
  return (
    <>
      <button type="button" lang={other} onClick={() => choose("language", other)}>
        <Languages />
        {other === "en" ? "English" : "中文"}
      </button>
      <button type="button" onClick={() => choose("theme", dark ? "light" : "dark")}>
        {dark ? <Sun /> : <Moon />}
        {t(dark ? "Light theme" : "Dark theme")}
      </button>
    </>
  );
}

function SessionButton({ onLogIn, onSession }: { onLogIn: () => void; onSession: (session: Session) => void }) {
  const { run, error } = useAction();
  const { loggedIn, authenticatedBy } = useSession();
  const logOut = () => run(async () => onSession((await send<Session>("DELETE", "session")).data));
  if (authenticatedBy === "proxy") return null;
  return (
    <>
      <button type="button" onClick={loggedIn ? logOut : onLogIn}>
        {loggedIn ? <LogOut /> : <LogIn />}
        {t(loggedIn ? "Log out" : "Log in")}
      </button>
      <Problem error={error} />
    </>
  );
}

/** Asks the node, again and again, who the user is and what that user may do with the subject of the page. */
function useOffers(section: Section | undefined, name: string | undefined, paused: boolean) {
  const subject = section?.subject && { [section.subject]: name, ...deadLetterGroup(name) };
  const offers = useApi<Offers>("session/routes", subject ?? {}, paused ? ONCE : EVERY_MS.lists);
  const routes = offers.loading ? undefined : offers.response?.data.routes.join();
  const before = useRef(routes);
  useLayoutEffect(() => {
    // The views that were refused have stopped asking.
    if (routes && before.current && routes !== before.current) dispatchEvent(new Event(CHANGED));
    before.current = routes;
  }, [routes]);
  return offers;
}

interface ShellProps {
  notices: Children;
  onSession: (session: Session) => void;
  children: Children;
}

function Shell({ notices, onSession, children }: ShellProps) {
  const route = useRoute();
  const { path } = route;
  const session = useSession();
  const { cluster, node, user, proxyUser, mayChange, mayOperate } = session;
  const [paused, setPaused] = useState(false);
  const [menuOpen, setMenuOpen] = useState(false);
  const main = useRef<HTMLElement>(null);
  const page = pageId(route);
  const shown = useRef(page);
  useLayoutEffect(() => {
    // As after loading a document, keyboards and screen readers start at the top of the new page.
    if (shown.current === page) return;
    shown.current = page;
    setMenuOpen(false);
    main.current?.focus({ preventScroll: true });
  }, [page]);
  usePlace(location.hash);
  const section = SECTIONS.find((each) => each.path === (path[0] ?? ""));
  const offers = useOffers(section, path[1] ?? route.query.topic, paused);
  const { session: latest = session, routes = [] } = offers.response?.data ?? {};
  useLayoutEffect(() => {
    if (JSON.stringify(latest) !== JSON.stringify(session)) onSession(latest);
  }, [latest, session, onSession]);
  // While the node cannot tell, the pages say what is wrong.
  const listed = SECTIONS.filter(({ needs }) => !needs || routes.includes(needs) || (!offers.response && offers.error));
  return (
    <div class="shell">
      <header>
        <div class={menuOpen ? "sidebar" : "sidebar folded"}>
          <button type="button" class="skip" onClick={() => main.current?.focus()}>
            {t("Skip to the content")}
          </button>
          <Brand />
          <button type="button" class="menu" aria-expanded={menuOpen} onClick={() => setMenuOpen(!menuOpen)}>
            <Menu />
            {t("Menu")}
          </button>
          <nav aria-label={t("Pages")} aria-busy={offers.loading}>
            {listed.map((each) => (
              <a key={each.path} href={href([each.path])} aria-current={each === section ? "page" : undefined}>
                <each.Icon />
                {t(each.title)}
              </a>
            ))}
          </nav>
          <div class="tools">
            <button type="button" onClick={() => setPaused(!paused)}>
              {paused ? <Play /> : <Pause />}
              {t(paused ? "Resume updates" : "Pause updates")}
            </button>
            {children}
          </div>
          <div class="identity">
            <p>
              <strong>{user}</strong> {!mayChange && !mayOperate && <Badge tone="neutral">{t("Read-only")}</Badge>}
            </p>
            {proxyUser && <small>{t("Signed in as {name}", { name: proxyUser })}</small>}
            <small>{t("Cluster {cluster}", { cluster })}</small>
            <small>{t("Served by node {node}", { node })}</small>
          </div>
        </div>
      </header>
      <main ref={main} tabIndex={-1}>
        {notices}
        {paused && (
          <Notice tone="info" role="status">
            {t("Updates are paused.")}
          </Notice>
        )}
        <PausedContext.Provider value={paused}>
          <RoutesContext.Provider value={offers.loading ? null : routes}>
            <Content key={page} section={section} path={path} />
          </RoutesContext.Provider>
        </PausedContext.Provider>
      </main>
    </div>
  );
}

function Content({ section, path }: { section?: Section; path: string[] }) {
  const [error] = useErrorBoundary((thrown) => reportError(thrown));
  const [, name, ...rest] = path;
  if (error)
    return (
      <>
        <Heading title={t("This page has failed")} />
        <Problem error={error} />
      </>
    );
  const content = name
    ? section?.Details && rest.length === 0 && <section.Details name={name} />
    : section && <section.Index />;
  if (content) return <DialogProvider>{content}</DialogProvider>;
  return (
    <>
      <Heading title={t("Page not found")} />
      <Notice tone="warn">{t("There is no page {path}. The menu has all pages.", { path: path.join("/") })}</Notice>
    </>
  );
}
