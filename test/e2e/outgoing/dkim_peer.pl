# Signs and verifies mail with Debian's Mail::DKIM, for dkim_peers_test.py. Each line of standard input is a mail in Base64
# and a command, with tabs between all words. What it prints is one line of Base64. RECORDS is a file of key records in place
# of the DNS: a name, white space, the text.
#
#   verify RECORDS                            prints the result of the signature: "pass"
#   sign KEY DOMAIN SELECTOR FORMS            prints a DKIM-Signature; FORMS: "relaxed/simple"
#   arc-verify RECORDS                        prints the result of the chain
#   arc-seal KEY DOMAIN SELECTOR CHAIN        prints a set of ARC fields; CHAIN: "none" or "pass"
use strict;
use warnings;

use Mail::DKIM::ARC::Signer;
use Mail::DKIM::ARC::Verifier;
use Mail::DKIM::Signer;
use Mail::DKIM::Verifier;
use MIME::Base64;
use Net::DNS;

package RecordsInAFile;

sub new {
    my ($class, $path) = @_;
    open my $file, '<', $path or die "$path: $!";
    return bless { map { /^(\S+)\s+(.*)$/ ? (lc $1 => $2) : () } <$file> }, $class;
}

sub send {
    my ($self, $name, $type) = @_;
    my $packet = Net::DNS::Packet->new($name, $type);
    my $text = $self->{ lc $name };
    $packet->header->rcode(defined $text ? 'NOERROR' : 'NXDOMAIN');
    $packet->push(answer => Net::DNS::RR->new(name => $name, type => 'TXT', txtdata => [ unpack '(a255)*', $text ])) if defined $text;
    return $packet;
}

sub errorstring { return 'NOERROR' }

package main;

sub answer {
    my ($mail, $command, @words) = @_;
    my $worker;
    if ($command =~ /verify/) {
        Mail::DKIM::DNS::resolver(RecordsInAFile->new($words[0]));
        $worker = $command eq 'verify' ? Mail::DKIM::Verifier->new : Mail::DKIM::ARC::Verifier->new;
    } else {
        my %signer = (Algorithm => 'rsa-sha256', KeyFile => $words[0], Domain => $words[1], Selector => $words[2]);
        $worker = $command eq 'sign' ? Mail::DKIM::Signer->new(%signer, Method => $words[3]) : Mail::DKIM::ARC::Signer->new(%signer, Chain => $words[3]);
    }
    $worker->PRINT($mail);
    $worker->CLOSE;
    return $worker->result_detail if $command =~ /verify/;
    return join("\r\n", $command eq 'sign' ? $worker->signature->as_string : $worker->as_strings) . "\r\n";
}

STDOUT->autoflush;
while (my $request = <STDIN>) {
    chomp $request;
    my ($encoded, @asked) = split /\t/, $request;
    print encode_base64(answer(decode_base64($encoded), @asked), ''), "\n";
}
