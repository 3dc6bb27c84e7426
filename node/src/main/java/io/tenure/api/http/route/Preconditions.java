package io.tenure.api.http.route;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.Response;
import io.tenure.protocol.proto.KeyCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code If-Match} and {@code If-None-Match}: a key's revision is its entity tag. */
public final class Preconditions {
    /** The most revisions in a write's If-Match header, because each needs a separate transaction. */
    private static final int ALTERNATIVES_MAX = 16;

    /** A revision that no key has in a transaction, so a condition on it always fails. */
    private static final long NO_REVISION = -1;

    /** One element of a list: an entity tag, or a revision without quotes. */
    private static final Pattern TAG =
            Pattern.compile("[ \t,]*+(?:(W/)?\"([^\"\\x00-\\x20\\x7f]*+)\"|(-?[0-9]{1,18}))[ \t]*+(?:,[ \t,]*+|\\z)");

    private static final Pattern REVISION = Pattern.compile("0|-?[1-9][0-9]{0,17}");

    /** One header. Tags that this port never sends are valid, but match nothing and are left out. */
    private record Tags(boolean isGiven, boolean isAny, SortedSet<Long> revisions) {
        boolean matches(long revision) {
            return isAny || revisions.contains(revision);
        }
    }

    private final Tags ifMatch;
    private final Tags ifNoneMatch;

    /**
     * Parses the headers.
     *
     * @throws HttpException if one is malformed
     */
    public Preconditions(Request request) {
        ifMatch = parse(request, "If-Match", false);
        ifNoneMatch = parse(request, "If-None-Match", true);
    }

    /**
     * The conditions of a write, which is done if one of the lists succeeds. If there are several, each begins with
     * another revision.
     */
    public List<List<KeyCondition>> alternatives(ByteString key) {
        if (ifMatch.revisions().size() > ALTERNATIVES_MAX) {
            throw HttpException.badRequest("If-Match takes at most " + ALTERNATIVES_MAX + " revisions for a write");
        }
        List<KeyCondition> common = new ArrayList<>();
        ifNoneMatch
                .revisions()
                .forEach(revision -> common.add(on(key).setRevisionNot(revision).build()));
        if (ifMatch.isAny()) {
            common.add(on(key).setPresent(true).build());
        }
        if (ifNoneMatch.isAny()) {
            common.add(on(key).setPresent(false).build());
        }
        if (!ifMatch.isGiven() || ifMatch.isAny()) {
            return List.of(common);
        }
        List<List<KeyCondition>> alternatives = new ArrayList<>();
        for (long revision : ifMatch.revisions().isEmpty() ? List.of(NO_REVISION) : ifMatch.revisions()) {
            List<KeyCondition> conditions = new ArrayList<>(common);
            conditions.add(0, on(key).setRevision(revision).build());
            alternatives.add(conditions);
        }
        return List.copyOf(alternatives);
    }

    /** Returns whether If-Match rules out this revision. */
    boolean wantsOther(long revision) {
        return ifMatch.isGiven() && !ifMatch.matches(revision);
    }

    /** Returns whether If-None-Match matches this revision. */
    boolean isKnown(long revision) {
        return ifNoneMatch.isAny() || (revision > 0 && ifNoneMatch.matches(revision));
    }

    /** Applies the conditions to a response without an ETag. Returns the 412 or 304 to send instead, or null. */
    Response insteadOfUntagged() {
        if (ifMatch.isGiven() && !ifMatch.isAny()) {
            return Response.error(
                    HttpResponseStatus.PRECONDITION_FAILED, "If-Match cannot succeed here: only /keys/KEY has an ETag");
        }
        return ifNoneMatch.isAny() ? Response.notModified() : null;
    }

    private static KeyCondition.Builder on(ByteString key) {
        return KeyCondition.newBuilder().setKey(key);
    }

    private static Tags parse(Request request, String header, boolean acceptsWeak) {
        String list = request.header(header).orElse(null);
        SortedSet<Long> revisions = new TreeSet<>();
        if (list == null || list.equals("*")) {
            return new Tags(list != null, list != null, revisions);
        }
        Matcher tag = TAG.matcher(list);
        int offset = 0;
        do {
            if (!tag.region(offset, list.length()).lookingAt()) {
                throw HttpException.badRequest(
                        header + " is '" + Request.shown(list) + "'; allowed: * or a revision, as in \"17\"");
            }
            if (tag.group(3) != null) {
                revisions.add(Long.parseLong(tag.group(3)));
            } else if ((acceptsWeak || tag.group(1) == null)
                    && REVISION.matcher(tag.group(2)).matches()) {
                revisions.add(Long.parseLong(tag.group(2)));
            }
            offset = tag.end();
        } while (offset < list.length());
        return new Tags(true, false, revisions);
    }
}
