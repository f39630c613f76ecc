// What the most wanted sections answer, in other words than their headings. Add a phrase here if the search misses one
// section, and to search_synonyms.mjs if it misses a word everywhere. `make docs` checks that each section exists.

/** A section -> phrases, with commas between them. Each counts almost as much as the section's heading. */
const OTHER_HEADINGS = {
  "docs/guides/yearly-accounts.md#ask-for-monthly-contributions": "membership fees, who has paid",
  "docs/guides/accounts.md#shared-costs": "track expenses, who owes whom",
  "docs/guides/accounts.md#does-folkmoot-move-real-money": "pay online, connect a bank account",
  "docs/guides/assembly.md#assemblies": "formal meeting, legally binding decisions",
  "docs/guides/assembly.md#choose-a-proxy-someone-who-votes-for-you": "cannot come to the assembly",
  "docs/guides/backup.md#make-a-backup": "how often to back up, save our data, regular backups",
  "docs/guides/backup.md#let-a-second-computer-keep-a-copy": "run a second node, replicate or mirror our data",
  "docs/guides/backup.md#move-to-a-new-computer": "move the server, replace the hardware",
  "docs/guides/ballots.md#start-a-vote":
    "create a poll, put a question to the members, set up a vote, decide by consensus",
  "docs/guides/ballots.md#set-the-deadline-or-let-a-vote-close-early":
    "how long a vote stays open, give more time to vote, end a vote when everyone has voted",
  "docs/guides/ballots.md#what-if-not-enough-people-vote": "quorum not reached, low turnout, too few votes",
  "docs/guides/ballots.md#if-a-result-has-no-effect": "vote passed but nothing changed",
  "docs/guides/ballots.md#was-my-vote-counted": "did my vote arrive, confirm my vote, receipt for my vote",
  "docs/guides/ballots.md#help-someone-vote-on-paper": "member without a phone or computer, paper ballot, postal vote",
  "docs/guides/ballots.md#cancel-a-vote-that-you-started":
    "delete a vote, stop a vote, mistake in the question of a vote",
  "docs/guides/elections.md#elect-someone": "hold an election, choose a chair or treasurer, stand as a candidate",
  "docs/guides/ballots.md#choose-a-counting-rule": "which voting methods are supported, how votes are counted",
  "docs/guides/ballots.md#ask-a-yes-or-no-question": "require a two-thirds majority",
  "docs/guides/ballots.md#choose-between-several-options": "vote with more than two answers",
  "docs/guides/ballots.md#hide-the-answers-until-the-end": "hide interim results while a vote is open",
  "docs/guides/secret-votes.md#hold-a-secret-vote": "make a vote anonymous, turn on secret ballots, secret election",
  "docs/guides/committees.md#let-a-committee-decide": "set up a committee, give a few members the power to decide",
  "docs/guides/check-a-proof.md#verify-a-result":
    "can we trust the count, is the result correct, prove a decision to an outsider",
  "docs/guides/counting-computers.md#choose-who-counts-the-votes": "who counts the votes, what a teller does",
  "docs/guides/counting-computers.md#decide-how-many-you-need":
    "how many counting computers, redundancy, single point of failure, high availability",
  "docs/guides/counting-computers.md#choose-them-for-an-existing-council":
    "add a counting computer, change the tellers",
  "docs/guides/delegates.md#vote-as-a-delegate": "vote in the federation, vote for my commune, cast our commune's vote",
  "docs/guides/delegates.md#approve-the-decision": "ratify a decision of the federation",
  "docs/guides/federate.md#decide-with-other-communes": "several groups work together, what a federation is for",
  "docs/guides/federate.md#found-a-federation":
    "create a federation, link our council with others, invite other communes",
  "docs/guides/federate.md#make-a-decision-together":
    "propose something to the federation, vote in the federation as a member",
  "docs/guides/federate.md#tell-your-delegate-how-to-vote":
    "instruct our delegate, binding mandate, how our commune votes",
  "docs/guides/hall.md#start-a-council": "get started, set up Folkmoot for our group, create a new group",
  "docs/guides/hall.md#start-with-only-phones":
    "start without a server, no technical knowledge, let someone host it for us",
  "docs/guides/hall.md#start-on-your-own-computer":
    "host it ourselves, use an old laptop or Raspberry Pi, what hardware we need",
  "docs/guides/hall.md#give-the-server-a-web-address":
    "put the server on the internet, let members reach it from outside",
  "docs/guides/hall.md#look-after-the-computer": "regular maintenance",
  "docs/guides/host.md#host-councils-for-groups-without-a-computer":
    "run several councils on one server, offer hosting",
  "docs/guides/import-export.md#download-everything": "export our data, take our records to another tool",
  "docs/guides/install.md#install-the-package": "install on Debian or Ubuntu, install on a Linux server, Raspberry Pi",
  "docs/guides/install.md#install-the-command-for-yourself": "install the command line tool, install on my laptop",
  "docs/guides/install.md#change-a-setting": "configuration file, restart the server, time zone",
  "docs/guides/keys.md#set-up-a-new-phone":
    "sign in, cannot sign in, move to another phone, sign in on a second device",
  "docs/guides/keys.md#if-you-lose-your-phone": "phone stolen or broken",
  "docs/guides/keys.md#if-you-lose-your-recovery-words-too":
    "forgot my recovery words, lost the 24 words, lost access, help a member who is locked out",
  "docs/guides/keys.md#write-down-your-24-recovery-words": "what the recovery words are for, back up my key",
  "docs/guides/keys.md#add-your-laptop": "use both phone and computer, use several devices",
  "docs/guides/keys.md#a-phone-or-computer-is-lost": "remove a device, my key was stolen, someone else uses my account",
  "docs/guides/keys.md#if-you-forgot-your-password-or-passphrase": "reset my password",
  "docs/guides/keys.md#share-one-phone-or-computer": "sign out, two people on one device, family or public computer",
  "docs/guides/keys.md#sign-without-typing-the-passphrase-each-time": "keeps asking for my password, unlock my key",
  "docs/guides/languages.md#choose-your-language": "change the language, which languages there are",
  "docs/guides/mandates.md#choose-and-replace-your-delegate":
    "elect a delegate, change our delegate, who represents our commune, who votes for our commune",
  "docs/guides/mandates.md#become-the-delegate": "stand as a delegate, be a substitute",
  "docs/guides/mandates.md#if-your-delegate-is-ill-or-on-holiday": "delegate is away, two delegates for one commune",
  "docs/guides/mandates.md#renew-a-delegates-term": "mandate expires, extend a mandate",
  "docs/guides/mandates.md#rotate-delegates-term-limits": "how long a mandate lasts",
  "docs/guides/mandates.md#recall-a-delegate": "remove our delegate, end a mandate early",
  "docs/guides/mandates.md#instructions-and-advice":
    "is a delegate bound by instructions, free or imperative mandate, what a delegate may decide alone",
  "docs/guides/mandates.md#if-your-delegate-misses-a-vote-or-votes-against-your-wishes":
    "delegate ignores our instruction, vote differently from what the commune decided, override the delegate, delegate does not vote",
  "docs/guides/mandates.md#discuss-a-question-from-above":
    "report back to my commune, consult my members, talk to other communes",
  "docs/guides/mandates.md#check-how-the-delegates-voted": "see what our delegate did, hold a delegate accountable",
  "docs/guides/mandates.md#do-large-communes-have-more-weight":
    "how many votes each commune has, votes weighted by size",
  "docs/guides/mandates.md#what-waits-for-the-communes":
    "when a federation's decision takes effect, veto or reject what the delegates decided",
  "docs/guides/mandates.md#choose-what-the-federation-decides":
    "powers of the federation, can the federation overrule our commune, autonomy",
  "docs/guides/mandates.md#join-a-federation-that-has-already-started": "add a new commune to the federation",
  "docs/guides/mandates.md#can-a-delegate-resign-or-step-down": "no longer want to be the delegate",
  "docs/guides/mandates.md#leave-a-federation": "our commune wants out",
  "docs/guides/meeting.md#call-a-meeting": "plan a meeting, invite people to a meeting",
  "docs/guides/meeting.md#prepare-the-agenda": "add an item to the agenda",
  "docs/guides/meeting.md#hold-the-meeting": "vote in person at a meeting, chair a meeting, list of speakers",
  "docs/guides/meeting.md#confirm-the-minutes": "take minutes, find the minutes of a meeting",
  "docs/guides/members.md#invite-and-admit-someone":
    "add a new member, approve a request to join, send an invitation link, invitation expired or does not work",
  "docs/guides/members.md#can-i-change-my-name": "my name is spelled wrong, edit my profile",
  "docs/guides/members.md#say-that-you-are-away": "going on holiday, take a break, pause my membership",
  "docs/guides/members.md#delete-a-post-a-comment-or-a-proposal": "take down something that I wrote, remove my message",
  "docs/guides/members.md#change-the-councils-rules":
    "change the majority or quorum that we need, read our rules, council settings",
  "docs/guides/smaller-groups.md#switch-between-your-council-and-your-groups": "be in more than one council",
  "docs/guides/members.md#remove-a-member": "remove someone from the group, block a person",
  "docs/guides/members.md#leave-the-council": "leave my group or commune, end my membership",
  "docs/guides/members.md#when-few-take-part":
    "members do not vote or answer, cannot reach a majority, nothing gets decided",
  "docs/guides/members.md#tidy-the-list-of-members": "remove inactive members, people who stopped showing up",
  "docs/guides/smaller-groups.md#start-a-smaller-group": "create a working group, private space for some members",
  "docs/guides/members.md#can-a-new-member-read-old-discussions": "what someone sees after joining",
  "docs/guides/members.md#what-can-a-removed-member-still-read": "access after leaving",
  "docs/guides/network.md#get-a-web-address-from-a-gate": "no domain name, no public or static IP address",
  "docs/guides/connect-computers.md#connect-computers-in-different-homes":
    "nodes do not connect or sync, no peers, behind a router",
  "docs/guides/network.md#use-your-own-domain-name-with-a-gate": "custom domain",
  "docs/guides/notifications.md#what-members-can-choose": "too many notifications, turn off notifications, silence a topic",
  "docs/guides/notifications.md#set-up-emails": "configure the mail server",
  "docs/guides/notifications.md#if-no-one-gets-emails": "emails do not arrive, emails are not sent",
  "docs/guides/notifications.md#notifications-on-phones": "notifications do not arrive",
  "docs/guides/offline.md#use-the-pages-without-a-connection": "vote with a bad connection, no signal",
  "docs/guides/phone.md#join-your-council":
    "sign up as a member, use an invitation, scan the QR code, first steps for a new member, someone sent me a link or code",
  "docs/guides/phone.md#find-your-way-around":
    "what is waiting for me, see open votes and proposals, what I still have to answer, what is new, menu and buttons",
  "docs/guides/phone.md#get-notifications": "be reminded of a new vote, turn on push messages",
  "docs/guides/phone.md#agree-or-disagree-with-a-proposal":
    "support a proposal, say no to a proposal, why a proposal is not accepted yet",
  "docs/guides/phone.md#vote-or-change-your-answer":
    "how to vote, cast my vote, change my vote, voted for the wrong thing, block a decision by consent",
  "docs/guides/phone.md#propose-something":
    "make a new proposal, write a proposal, put an idea to the group, share a draft",
  "docs/guides/phone.md#look-up-what-was-decided":
    "see the results, find earlier decisions, list of decisions, read the texts in force",
  "docs/guides/phone.md#if-you-have-an-iphone": "signed out again and again, add to the home screen",
  "docs/guides/plugins.md#write-a-plug-in": "extend Folkmoot, add my own feature",
  "docs/guides/programs.md#write-a-program": "get started as a developer, use Folkmoot from code, Python example",
  "docs/guides/programs.md#a-federation-in-ten-lines": "create a council or vote from code, sandbox",
  "docs/guides/programs.md#write-a-bot": "post decisions automatically",
  "docs/guides/programs.md#create-a-key-for-the-program": "API key or token, permissions of a bot",
  "docs/guides/publish.md#let-everyone-read-what-you-decide":
    "make our decisions public, show decisions to people outside",
  "docs/guides/questions.md#do-we-need-a-server":
    "computer that stays on all the time, always online, what we need to run it",
  "docs/guides/questions.md#do-i-need-a-smartphone-an-app-or-an-email-address":
    "take part without a phone or computer, older members, app store, need an account",
  "docs/guides/questions.md#how-am-i-told-of-decisions-and-results":
    "notification when a proposal is decided, hear when a vote ends, RSS feed",
  "docs/guides/questions.md#who-is-the-admin-and-what-if-the-founder-leaves":
    "who is in charge, special powers of the administrator, the person who runs the server leaves",
  "docs/guides/questions.md#i-missed-the-deadline-can-i-still-vote":
    "vote too late, vote after the deadline, reopen a vote",
  "docs/guides/questions.md#privacy-and-gdpr-who-can-read-our-data":
    "who can see my messages, is my data safe, what the administrator can read",
  "docs/guides/questions.md#can-i-leave-and-have-my-name-and-data-removed":
    "delete my account, delete my personal data, right to be forgotten",
  "docs/guides/questions.md#who-can-see-how-i-voted": "is my vote anonymous, are votes public, see who has voted",
  "docs/guides/questions.md#can-someone-vote-for-me-while-i-am-away":
    "give my vote to someone else, cannot attend a vote",
  "docs/guides/questions.md#why-does-our-page-not-open": "cannot reach the site, website is down",
  "docs/guides/questions.md#folkmoot-loomio-or-decidim": "compare with other tools, alternatives, why use Folkmoot",
  "docs/guides/questions.md#how-large-can-a-group-be": "use it with hundreds of people, limit on members",
  "docs/guides/recover.md#recover-from-a-lost-or-broken-computer": "server died, hard disk failed, lost our data",
  "docs/guides/recover.md#the-council-has-split": "fork, two histories, nodes disagree",
  "docs/guides/rota.md#rota-who-cooks-and-cleans-when": "share out tasks, assign jobs",
  "docs/guides/scripting.md#use-moot-in-a-script": "JSON output, shell script, cron job",
  "docs/guides/scripting.md#sign-without-being-asked": "skip the confirmation prompt, non-interactive",
  "docs/guides/scripting.md#react-to-a-decision-such-as-a-new-member": "listen for events, run code when a vote ends",
  "docs/guides/scripting.md#read-and-sign-anything-else":
    "list proposals or votes from Python, call the API from a program",
  "docs/guides/scripting.md#write-your-own-client": "use another programming language, implement the protocol",
  "docs/guides/scripting.md#handle-every-operation-exactly-once": "my bot crashes or restarts, avoid duplicates",
  "docs/guides/scripting.md#test-your-program": "unit tests for a bot, test environment",
  "docs/guides/signups.md#sign-up-lists": "who brings what, find volunteers for an event, book a shared room or car",
  "docs/guides/talk.md#send-a-message-a-photo-or-a-file":
    "start a discussion, write a comment, reply to someone, mention someone, share a document, discuss without voting",
  "docs/guides/talk.md#hide-an-abusive-post-or-spam": "report a post, deal with bad behaviour",
  "docs/guides/talk.md#can-i-send-a-private-message-or-post-anonymously": "write to one person",
  "docs/guides/talk.md#write-a-text-together": "several people edit the same document",
  "docs/guides/talk.md#comment-on-a-paragraph-or-suggest-a-change": "amend someone else's proposal, counter-proposal",
  "docs/guides/talk.md#correct-or-withdraw-your-proposal": "edit my proposal after posting it",
  "docs/guides/talk.md#take-back-your-agreement-to-a-proposal": "agreed by mistake, remove my support",
  "docs/guides/talk.md#change-a-text-in-force": "change an earlier decision, update the house rules",
  "docs/guides/talk.md#ask-a-quick-question": "find a date, informal poll",
  "docs/guides/terminal.md#see-where-things-stand":
    "what is waiting for me as a delegate, see my instructions and my mandate",
  "docs/guides/terminal.md#follow-your-members-advice": "see what my members want",
  "docs/guides/tiers.md#federations-of-federations": "nested federations, several levels, regional and national",
  "docs/guides/troubleshooting.md#check-that-everything-works":
    "is my node running, server does not start, see the node's logs and errors, health check",
  "docs/guides/troubleshooting.md#a-vote-or-a-decision-is-waiting-for-a-computer":
    "vote ended but has no result, decision is stuck",
  "docs/guides/troubleshooting.md#the-counting-computer-is-off-at-a-votes-deadline":
    "server down during a vote, power cut during a vote",
  "docs/guides/troubleshooting.md#the-disk-is-full-or-worn-out": "out of disk space",
  "docs/guides/upgrade.md#upgrade-to-a-new-version": "is it safe to update, do all computers need the same version",
  "docs/how-it-works.md#how-folkmoot-works": "what Folkmoot is, overview, introduction",
  "docs/how-it-works.md#whom-you-still-trust": "can the administrator cheat or change votes",
  "docs/reference/api.md#the-local-api": "REST API, API authentication, OpenAPI schema, send HTTP requests to the node",
  "docs/reference/charter.md#how-many-have-to-agree": "how many votes a proposal needs to pass",
  "docs/reference/code.md#find-your-way-in-the-code": "how the source code is organised, architecture",
  "docs/reference/moot.md#common-options": "--council, --passphrase-fd, --offline, --dry-run, --json, --yes",
  "docs/threat-model.md#in-short": "how secure Folkmoot is",
};

/** Return the phrases of the section at an address of the site, such as `/docs/guides/keys.html#add-your-laptop`. */
export function listOtherHeadings(address) {
  return OTHER_HEADINGS[address.slice(address.lastIndexOf("/docs/") + 1).replace(".html#", ".md#")]?.split(", ") ?? [];
}
