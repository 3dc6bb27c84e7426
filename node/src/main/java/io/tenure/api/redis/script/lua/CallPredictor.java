package io.tenure.api.redis.script.lua;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.script.ScriptEngine;
import io.tenure.protocol.proto.ScriptCall;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Predicts the calls of a script that has made the same few calls in its last two runs, and has been quick. Batching by
 * these predictions raises the rate of a hot script from 21% to 56% of the rate of INCR. Script thread only.
 */
final class CallPredictor {
    /** The run time limit for batching. A whole batch of such scripts normally stays within one script's time limit. */
    private static final long RUN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int SCRIPTS_MAX = 128;

    /** The limits of a predicted call. */
    private static final int WORDS_MAX = 8;

    private static final int WORD_BYTES_MAX = 256;

    /** How many of a script's keys, and of its arguments, are searched for the source of a word in a call. */
    private static final int PLACES_MAX = 16;

    /** Identifies a script by a hash of its text. A collision only causes a wrong prediction. */
    private record ScriptId(String owner, int textHashCode) {
        static ScriptId of(String owner, ScriptCall script) {
            return new ScriptId(owner, script.getText().hashCode());
        }
    }

    /** A word of a call: a constant, or else the key or argument at a place. */
    private record Word(ByteString constant, boolean isKey, int place) {
        static Word of(ByteString word, ScriptCall script) {
            int key = placeOf(word, script.getKeysList());
            int place = key >= 0 ? key : placeOf(word, script.getArgumentsList());
            return new Word(place >= 0 ? null : word, key >= 0, place);
        }

        private static int placeOf(ByteString word, List<ByteString> words) {
            return words.subList(0, Math.min(words.size(), PLACES_MAX)).indexOf(word);
        }

        /** Returns null if the script has no such key or argument. */
        ByteString in(ScriptCall script) {
            List<ByteString> words = isKey ? script.getKeysList() : script.getArgumentsList();
            return place < 0 || place >= words.size() ? constant : words.get(place);
        }
    }

    /** The calls of a script's last run, and whether the run before has made the same. */
    private record History(List<List<Word>> calls, boolean isRepeated) {}

    private final Map<ScriptId, History> leastRecentFirst = new LinkedHashMap<>(16, 0.75f, true);

    /** Returns null if it has no prediction. */
    List<Request> predict(String owner, ScriptCall script) {
        History history = leastRecentFirst.get(ScriptId.of(owner, script));
        if (history == null || !history.isRepeated || script.getCompileOnly()) {
            return null;
        }
        List<Request> calls = new ArrayList<>();
        for (List<Word> call : history.calls) {
            byte[][] words = new byte[call.size()][];
            for (int i = 0; i < words.length; i++) {
                ByteString word = call.get(i).in(script);
                if (word == null || word.size() > WORD_BYTES_MAX) {
                    return null;
                }
                words[i] = word.toByteArray();
            }
            calls.add(new Request(words));
        }
        return calls;
    }

    /** Records the calls of one run. */
    final class Run {
        private final ScriptId id;
        private final ScriptCall script;
        private final List<List<Word>> calls = new ArrayList<>();
        private boolean isPredictable = true;

        Run(String owner, ScriptCall script) {
            id = ScriptId.of(owner, script);
            this.script = script;
        }

        void add(Request call) {
            isPredictable &= calls.size() < ScriptEngine.PREDICTED_CALLS_MAX && call.count() <= WORDS_MAX;
            List<Word> words = new ArrayList<>();
            for (int i = 0; i < call.count() && isPredictable; i++) {
                isPredictable = call.array(i).length <= WORD_BYTES_MAX;
                words.add(Word.of(call.bytes(i), script));
            }
            if (isPredictable) {
                calls.add(words);
            }
        }

        void end(long runNanos) {
            History before = leastRecentFirst.remove(id);
            if (isPredictable && runNanos <= RUN_NANOS_MAX) {
                leastRecentFirst.put(id, new History(calls, before != null && before.calls.equals(calls)));
            }
            if (leastRecentFirst.size() > SCRIPTS_MAX) {
                leastRecentFirst.remove(leastRecentFirst.keySet().iterator().next());
            }
        }
    }
}
