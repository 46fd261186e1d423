# applications.real    MediaWiki, Miniflux and Synapse install, save and search. docs/internals/contributing.md lists what they need.
add_script_suite(applications.real long run.py TIMEOUT 3600)
