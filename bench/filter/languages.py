"""The language of a text, as far as training needs it: by its script, and for Latin letters by its commonest words."""

import collections
import re

SCRIPTS = {"ja": "\u3040-\u30ff", "zh": "\u4e00-\u9fff", "ko": "\uac00-\ud7af", "cyrillic": "\u0400-\u04ff", "arabic": "\u0600-\u06ff",
           "el": "\u0370-\u03ff", "he": "\u0590-\u05ff", "th": "\u0e00-\u0e7f", "other": "\u0530-\u058f\u0900-\u0dff\u0e80-\u1dff"}
WORDS = {
    "en": "the and you your for this that with have are from will our is of to please be not it on we",
    "de": "und der die das sie ich ist nicht mit für ihr ihre wir von den ein eine zu auf dich du",
    "es": "el los las del para con por una su usted y es al más sus gracias tu hola",
    "pt": "não você uma para com os do da seu sua em é ao dos pelo olá mais",
    "fr": "le les des vous votre pour est et une nous dans pas sur du je au vos",
    "it": "il di che per non della sono gli tuo è ti alla le nel grazie ciao",
    "nl": "het een van uw je niet voor wij ik zijn op naar met aan ons",
    "pl": "się nie na jest oraz że dla państwa czy jak od przez dzień ze",
    "cs": "pro jsme vám vaše je že jako nebo den váš si jsem",
    "tr": "ve bir için bu ile olarak sayın daha merhaba",
    "hu": "az és hogy nem egy meg van ön",
    "sv": "och att är för på din med til ikke og",
    "ro": "și pentru cu în să este dumneavoastră vă",
    "id": "dan yang anda untuk kami dengan ini saya",
    "vi": "của và bạn các cho được không với",
}
LANGUAGES_OF: dict[str, list[str]] = collections.defaultdict(list)
for _language, _words in WORDS.items():
    for _word in _words.split():
        LANGUAGES_OF[_word].append(_language)


def language_of(text: str) -> str:
    text = text[:1500].lower()
    if not text.isascii():
        latin = len(re.findall("[a-z]", text))
        counts = {language: len(re.findall(f"[{letters}]", text)) for language, letters in SCRIPTS.items()}
        script = max(counts, key=lambda language: counts[language])
        if 5 * counts[script] > latin + 10:
            # Japanese has Han characters too.
            return "ja" if script == "zh" and 10 * counts["ja"] > counts["zh"] else script
    votes = collections.Counter(language for word in re.findall(r"[^\W\d]+", text) for language in LANGUAGES_OF.get(word, []))
    return votes.most_common(1)[0][0] if votes else "other"
