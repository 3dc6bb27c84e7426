# Runs files of Redis' test suite, with Redis' harness, against a server that runs already. Started by
# bench/clients/redis-suite.sh.
#
#   tclsh suite.tcl SOURCE PORT VERBOSE UNIT...
#
# A test is left out when it comes to send a command that is listed here as lacking, never by its name.
namespace eval suite {
    # Commands, or beginnings of them, that Tenure does not have. They also count inside a script.
    variable lacking {
        setbit getbit substr lcs
        lpush rpush sadd hset hmset zadd xadd xgroup geoadd
        object debug {config set} swapdb move randomkey {select [1-9]*} {copy * * db [1-9]*}
        function fcall acl {config resetstat} {script debug} {cluster reset}
        blpop brpop brpoplpush blmove bzpopmin bzpopmax xread spop
        save shutdown bgrewriteaof replicaof sync
    }

    # Tests that fail, some only now and then, each with a pattern of how, and the reason.
    variable known {
        {SHUTDOWN NOSAVE can kill a timedout script anyway} {Expected 'PONG' to match 'BUSY*'}
        {a long script blocks no other command, and Tenure stops it at its time limit}

        {EVAL - SELECT inside Lua should not affect the caller} {ERR DB index is out of range}
        {it selects database 9, which this cluster does not have}

        {tests/unit/scripting.tcl, between its tests} {Tenure lacks SYNC}
        {a test that reads the replication stream starts a server of its own}

        {Binary code loading failed} {Expected '*attempt to call field 'dump'*}
        {string.dump does not exist, so the script fails one call earlier}

        {test RESP2/2 malformed big number protocol parsing} {Expected '123  123' to be equal to *}
        {it needs the raw mode of a connection that was replaced after the previous test was left out}

        {test RESP2/3 malformed big number protocol parsing} {Expected '123  123' to be equal to *}
        {it needs the raw mode of a connection that was replaced after the previous test was left out}

        {test RESP3/2 malformed big number protocol parsing} {Expected '123  123' to be equal to *}
        {it needs the raw mode of a connection that was replaced after the previous test was left out}

        {test RESP3/3 malformed big number protocol parsing} {Expected '123  123' to be equal to *}
        {it needs the raw mode of a connection that was replaced after the previous test was left out}

        {Keyspace notifications: we receive keyevent notifications} {Expected '*__keyevent@*' to be equal to '*__keyspace@*'}
        {it turns the keyspace channels off with CONFIG SET; Tenure always sends on both kinds of channels}

        {Keyspace notifications: general events test} {Expected '* expire' to be equal to '* set'}
        {it turns the event set off with CONFIG SET, and wants the event expire; Tenure always sends set, del and expired}

        {Keyspace notifications: expired events (triggered expire)} {Expected '*expired foo' to be equal to '*foo set'}
        {it turns the event set off with CONFIG SET; Tenure sends it before the event expired}

        {Keyspace notifications: expired events (background expire)} {Expected '*expired foo' to be equal to '*foo set'}
        {it turns the event set off with CONFIG SET; Tenure sends it before the event expired}

        {Keyspace notifications: test CONFIG GET/SET of event flags} {Expected 'gKE' to be equal to *}
        {CONFIG SET selects no events}

        {Keyspace notifications: new key test} {ERR notify-keyspace-events is always *}
        {the log does not say whether a key is new}

        {PEXPIRETIME returns absolute expiration time in milliseconds} {Expected '*' to be equal to '*'}
        {deadlines are kept in the cluster's own time, so a date comes back later by the time that the requests were under way}

        {Redis should lazy expire keys} {Expected '3 3 0' to equal or match '3 0 0'}
        {it wants expired keys to stay until they are read, by DEBUG SET-ACTIVE-EXPIRE 0; Tenure always removes them}

        {WATCH stale keys should not fail EXEC} {Expected 'PONG' to be equal to ''}
        {a key is there until its deletion is committed, which may take longer than the 1 ms that the test allows}

        {Delete WATCHed stale keys should not fail EXEC} {Expected '*' to be equal to '*'}
        {a key is there until its deletion is committed, which may take longer than the 1 ms that the test allows}

        {FLUSHDB while watching stale keys should not fail EXEC} {Expected 'PONG' to be equal to ''}
        {a key is there until its deletion is committed, which may take longer than the 1 ms that the test allows}
    }

    variable passed 0
    variable failed {}
    variable leftOut {}
    variable lacked ""
    variable outcome {}
}

lassign $argv suite::source suite::port suite::verbose
set suite::units [lrange $argv 3 end]

# The harness' definitions and defaults, without its main program, which would start processes and listen for them.
proc suite::loadHarness {} {
    cd $suite::source
    set file [open tests/test_helper.tcl]
    set text [read $file]
    close $file
    set end [string first "# parse arguments" $text]
    if {$end < 0} {error "tests/test_helper.tcl is not laid out like that of Redis 7.0"}
    uplevel #0 [string range $text 0 $end-1]
    foreach flag {external singledb durable ignoreencoding ignoredigest} {set ::$flag 1}
    set ::host 127.0.0.1
    set ::port $suite::port
    set ::test_server_fd ""
    foreach {theirs ours} {
        ::test runTest ::start_server startServer ::redis::__dispatch__ send ::send_data_packet hear ::tags_acceptable acceptTags
    } {
        rename $theirs ${theirs}_of_redis
        interp alias {} $theirs {} ::suite::$ours
    }
    interp alias {} ::attach_to_replication_stream {} ::suite::lack SYNC
    proc ::count_log_lines {server} {return 0}
}

proc suite::acceptTags {tags why} {
    return 1
}

proc suite::lack {what} {
    if {$suite::lacked eq ""} {set suite::lacked $what}
    error "Tenure lacks $what"
}

proc suite::checkScript {text} {
    if {[regexp {\m(cmsgpack|bit)\.} $text -> library]} {lack "the Lua library $library"}
    foreach {call command} [regexp -all -inline {redis\.p?call\(['"](\w+)} $text] {
        if {[string tolower $command] in $suite::lacking} {lack [string toupper $command]}
    }
}

# What only sets the scene is done by other means, or not at all.
proc suite::send {id method args} {
    set words [string tolower [list $method [lindex $args 0]]]
    switch -- $words {
        {function flush} - {debug log} - {debug set-active-expire} - {debug set-disable-deny-scripts} {return OK}
        {config set} {
            if {[lindex $args 1] eq "notify-keyspace-events"} {tailcall ::redis::__dispatch___of_redis $id $method {*}$args}
        }
        {debug sleep} {after [expr {int([lindex $args 1] * 1000)}]; return OK}
        {debug populate} {
            for {set key 0} {$key < [lindex $args 1]} {incr key} {send $id setnx key:$key value:$key}
            return OK
        }
    }
    if {[string match eval* [lindex $words 0]]} {checkScript [lindex $args 0]}
    foreach pattern $suite::lacking {
        if {[string match $pattern [string tolower [lrange [list $method {*}$args] 0 [llength $pattern]-1]]]} {
            lack [string map {{[1-9]*} {of another database}} [string toupper $pattern]]
        }
    }
    tailcall ::redis::__dispatch___of_redis $id $method {*}$args
}

proc suite::hear {channel status text {elapsed 0}} {
    if {$status in {ok err}} {set suite::outcome [list $status $text]}
}

proc suite::tell {verdict name} {
    if {$suite::verbose} {puts "$verdict: $name"}
}

proc suite::leaveOut {name what} {
    dict incr suite::leftOut $what
    tell "left out ($what)" $name
}

proc suite::fail {name text} {
    set how [join [lrange [split $text \n] 1 end] \n]
    # Of an exception, the harness cuts the first line short and tells it again above its stack.
    if {[regexp {\n([^\n]*)\n +(?:while executing|invoked from within)} $how -> exception]} {set how $exception}
    regsub { \(context: .*} $how "" how
    lappend suite::failed $name [string range $how 0 299]
    tell "failed ([string range $how 0 299])" $name
}

proc suite::runTest {name args} {
    set suite::lacked ""
    uplevel 1 [list ::test_of_redis $name {*}$args]
    lassign $suite::outcome status text
    set suite::outcome {}
    if {$suite::lacked ne ""} {
        leaveOut $name $suite::lacked
    } elseif {$status eq "ok"} {
        incr suite::passed
        tell passed $name
        if {$name in $suite::known} {puts "passed, though listed as a known difference: $name"}
        return
    } else {
        fail $name $text
    }
    # It may have ended inside MULTI, or with answers unread.
    reconnect
}

# The harness marks servers that it has to start itself: replicas, and those whose append-only file is read.
proc suite::startServer {options code} {
    if {[string match *external:skip* $options]} {
        foreach {line name} [regexp -all -inline -line {^\s*test ["\{](.*)["\}] \{$} $code] {
            leaveOut $name "REPLICAOF or an append-only file"
        }
        return
    }
    uplevel 1 [list ::start_server_of_redis $options $code]
    if {[lindex $suite::outcome 0] eq "err"} {fail "$::curfile, between its tests" \n[lindex $suite::outcome 1]}
    set suite::outcome {}
}

# Tests allow 100 ms for a key to go, which the first one in a new JVM may not make.
proc suite::warmUp {} {
    set client [redis $::host $::port]
    $client set warm up px 1
    wait_for_condition 100 100 {![$client exists warm]} else {error "a key of 1 ms is still there after 10 s"}
    $client close
}

# Returns how many failures are not known.
proc suite::report {} {
    set unexpected 0
    foreach {name how} $suite::failed {
        set why "NOT A KNOWN DIFFERENCE"
        foreach {knownName knownHow reason} $suite::known {
            if {$name eq $knownName && [string match $knownHow $how]} {set why "known: $reason"}
        }
        if {![string match known:* $why]} {incr unexpected}
        puts "failed: $name\n    $how\n    $why"
    }
    set needs [lmap {what count} [lsort -stride 2 -index 1 -integer -decreasing $suite::leftOut] {string cat $what " " $count}]
    puts "left out for: [join $needs {, }]"
    puts "$suite::passed passed, [expr {[llength $suite::failed] / 2}] failed ($unexpected of them not known),\
        [tcl::mathop::+ {*}[dict values $suite::leftOut]] left out"
    return $unexpected
}

if {[catch {
    suite::loadHarness
    suite::warmUp
    foreach unit $suite::units {execute_test_file $unit}
}]} {
    puts stderr $::errorInfo
    exit 2
}
exit [expr {[suite::report] > 0}]
